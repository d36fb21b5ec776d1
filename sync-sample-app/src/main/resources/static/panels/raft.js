// Shows the Raft cluster as this node sees it. The panel stays hidden in the other modes.
import { addPanel, $, create, pill, row, setText, integers } from './panel.js';

const panel = addPanel({
  id: 'raft',
  title: 'Raft members',
  wide: true,
  markup: `
    <p class="hint">The Raft leader orders the log. It can differ from the leader that the nodes above elect.</p>
    <dl class="figures">
      <div><dt>Raft leader</dt><dd id="raft-leader">–</dd></div>
      <div><dt>Term</dt><dd id="raft-term">–</dd></div>
      <div><dt>Log index</dt><dd id="raft-index">–</dd></div>
    </dl>
    <table>
      <thead><tr><th scope="col">Member</th><th scope="col" class="availability">Status</th><th scope="col">Role</th><th scope="col">Lag</th></tr></thead>
      <tbody id="raft-members"></tbody>
    </table>
    <p id="raft-message" class="reply" role="status"></p>`,
});
panel.card.hidden = true;

function role(member, leader) {
  if (member.name === leader) {
    return 'leader';
  }
  return member.voter ? 'voter' : 'listener';
}

/** Returns whether a member runs. Without a majority, this node knows that only of itself. */
function availability({ name }, status, running) {
  const element = create('span', { className: 'pill' });
  if (name === status.name ? status.role !== 'DOWN' : running?.includes(name)) {
    pill(element, 'up', 'good');
  } else if (name === status.name || running) {
    pill(element, 'down', 'bad');
  } else {
    pill(element, 'unknown', 'idle');
  }
  return element;
}

panel.poll('api/raft', ({ status, running }) => {
  panel.card.hidden = !status;
  if (!status) {
    return;
  }
  const leader = status.hasMajority ? status.leader : null;
  setText($('raft-leader'), leader ?? '–');
  setText($('raft-term'), integers.format(status.term));
  setText($('raft-index'), status.appliedIndex < 0 ? '–' : integers.format(status.appliedIndex));
  $('raft-members').replaceChildren(...status.members.map((member) => row(
    member.name === status.name ? `${member.name} (this node)` : member.name,
    availability(member, status, running),
    role(member, leader),
    status.hasMajority ? integers.format(member.lag) : '–')));
  if (status.problem) {
    panel.say(status.problem, 'warn');
  } else if (status.hasMajority) {
    panel.say('This node reaches a majority.', 'good');
  } else {
    panel.say('This node reaches no majority, so its updates fail.', 'bad');
  }
});
