// The panel for a scheduled job: its running attempt and its history in the whole cluster.
import { $, addPanel, create, pill, processOf, row, setText } from './panel.js';

const HISTORY_ROWS = 8;
const LEVELS = { SUCCEEDED: 'good', FAILED: 'bad', TIMED_OUT: 'bad', LOST: 'bad', INTERRUPTED: 'warn', MISSED: 'warn' };
const SHARED_HINT = 'One node runs each due time. Kill that node during a run, and watch on the page of another node: '
  + 'within about ten seconds, the attempt is LOST and the same due time runs again.';
const LOCAL_HINT = 'In local mode, the history would die with this process. To see the job survive a crash, start several nodes '
  + 'as the README describes. Here, you can let an attempt throw: the same due time runs again, up to three attempts.';

const panel = addPanel({
  id: 'job',
  title: 'A job that survives its node',
  wide: true,
  markup: `
    <p id="job-hint" class="hint"></p>
    <dl class="figures">
      <div><dt>Schedule</dt><dd id="job-schedule">–</dd></div>
      <div><dt>Next due time</dt><dd id="job-next">–</dd></div>
    </dl>
    <p class="result"><span id="job-state" class="pill" data-level="idle">–</span> <span id="job-attempt" aria-live="polite"></span></p>
    <p id="job-requested" class="result" hidden>One requested run is waiting. Further requests join it.</p>
    <p id="job-crash" class="result" hidden>To crash that node, run <code id="job-kill"></code> on its host.</p>
    <div class="actions">
      <button id="job-run" class="button primary" type="button">Run now</button>
      <button id="job-pause" class="button" type="button">Pause</button>
      <button id="job-fail" class="button danger" type="button" aria-disabled="true">Throw an exception</button>
    </div>
    <p id="job-message" class="reply" role="status"></p>
    <table aria-label="History of the job">
      <thead><tr><th scope="col">Due time</th><th scope="col">Attempt</th><th scope="col">Outcome</th></tr></thead>
      <tbody id="job-history"></tbody>
    </table>`,
});

const clock = new Intl.DateTimeFormat('en', { timeStyle: 'medium', hourCycle: 'h23' });
const time = (instant) => clock.format(new Date(instant));

let job = { paused: false, running: null };

const refresh = panel.poll('api/job', (latest) => {
  job = latest;
  setText($('job-hint'), job.problem ? `This node cannot run the job: ${job.problem}.` : job.shared ? SHARED_HINT : LOCAL_HINT);
  setText($('job-schedule'), job.schedule);
  setText($('job-next'), job.paused ? 'paused' : job.nextDue ? time(job.nextDue) : '–');
  setText($('job-pause'), job.paused ? 'Resume' : 'Pause');
  $('job-requested').hidden = !job.requested;
  drawAttempt(job);
  $('job-history').replaceChildren(...job.history.slice(0, HISTORY_ROWS).map(historyRow));
});

function drawAttempt({ running, paused, shared }) {
  if (running) {
    const node = processOf(running.node).node + (running.here ? ' (this node)' : '');
    pill($('job-state'), 'running', 'good');
    setText($('job-attempt'), `Attempt ${running.attempt} for ${time(running.due)} runs on ${node}.`);
  } else {
    pill($('job-state'), paused ? 'paused' : 'waiting', paused ? 'warn' : 'idle');
    setText($('job-attempt'), 'No attempt is running.');
  }
  const pid = shared && running && processOf(running.node).pid;
  $('job-crash').hidden = !pid;
  setText($('job-kill'), pid ? `kill -9 ${pid}` : '');
  $('job-fail').setAttribute('aria-disabled', !running?.here);
}

function historyRow({ due, manual, attempt, node, outcome, detail }) {
  const result = create('span', { className: 'pill' });
  pill(result, outcome, LEVELS[outcome] ?? 'idle');
  const until = outcome === 'MISSED' ? time(detail.replace('up to ', '')) : time(due);
  const period = until === time(due) ? until : `${time(due)} to ${until}`;
  return row(period + (manual ? ' (manual)' : ''), attempt ? `${attempt} on ${processOf(node).node}` : 'none', result);
}

async function command(name, reply) {
  if (await panel.send('POST', `api/job/${name}`)) {
    panel.say(reply, 'good');
  }
  refresh();
}

$('job-run').addEventListener('click', () => command('run', 'One run is requested. It starts as soon as no attempt is running.'));
$('job-pause').addEventListener('click', () => (job.paused
  ? command('resume', 'Resumed. If due times have passed, the latest one runs now.')
  : command('pause', 'Paused on all nodes. A running attempt continues.')));
$('job-fail').addEventListener('click', () => (job.running?.here
  ? command('fail', 'The attempt throws an exception. Its node keeps running.')
  : panel.say('No attempt is running on this node.')));
