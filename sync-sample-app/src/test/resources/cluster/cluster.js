// Shows each node as that node reports itself. The rows are the calls of the @SyncListener method in its ChangeLog.

import { $, create, integers, parse, pill, problemOf, request, row, setText, showNumber, statusLine } from './panel.js';

const BURST = 100;
const ROWS = 4;
const EVENTS = 5;
const LEVELS = { running: 'good', stopped: 'idle', killed: 'bad', failed: 'bad', unknown: 'idle' };
const ENDINGS = { STOPPED: 'has stopped', KILLED: 'was killed', FAILED: 'has failed' };

const { say } = statusLine('message');
const nodes = ['a', 'b', 'c'].map(addNode);

/** The node and the time of each update that this page has sent, and the nodes that were running then, by keyOf. */
const updates = new Map();

/** The mode and the progress of the start. It is undefined before the first response, and null without a response. */
let cluster;

const isShared = () => cluster?.mode !== 'local';
const isRunning = (node) => node.view?.status === 'RUNNING';
const hasEnded = (node) => node.view?.status in ENDINGS;
const runOf = (node) => `${node.name}/${node.view?.startedAt}`;
const listeners = () => nodes.filter(isRunning).map(runOf);
const keyOf = (node, epoch, revision) => `${isShared() ? '' : node.name}/${epoch}/${revision}`;

function addNode(name) {
  const card = $('member').content.firstElementChild.cloneNode(true);
  const node = { name, card, parts: {}, rows: new Map(), announced: {} };
  for (const part of card.querySelectorAll('[data-part]')) {
    part.id = `${name}-${part.dataset.part}`;
    node.parts[part.dataset.part] = part;
  }
  node.parts.link.textContent = `Node ${name}`;
  card.setAttribute('aria-labelledby', node.parts.link.id);
  onClick(node.parts.increment, () => increment(node));
  onClick(node.parts.power, () => control(node, hasEnded(node) ? 'start' : 'stop'));
  onClick(node.parts.kill, () => control(node, 'kill'));
  $('members').append(card);
  return node;
}

// Actions

function onClick(button, action) {
  button.addEventListener('click', async () => {
    if (button.getAttribute('aria-disabled') !== 'true') {
      await action();
      nodes.forEach((node) => node.refresh());
    }
  });
}

/** Posts an action to a node. The result has a problem if the action has failed. */
async function post(node, action) {
  say('', 'busy');
  const result = await request('POST', `nodes/${node.name}/${action}`);
  return { json: result.json, problem: result.ok ? null : problemOf(result, node.name) };
}

async function increment(node) {
  const listening = listeners();
  const { json: state, problem } = await post(node, 'increment');
  if (problem) {
    say(problem, 'bad');
  } else {
    updates.set(keyOf(node, state.epoch, state.version), { source: node, sentAt: state.sentAt, listening });
    say(`Node ${node.name} raised the counter to ${integers.format(state.value.counter)}.`, 'good');
  }
}

async function burst() {
  const listening = listeners();
  const results = await Promise.all(nodes.filter(isRunning).map(async (node) => {
    const { json, problem } = await post(node, 'burst');
    for (const revision of json.revisions ?? []) {
      updates.set(keyOf(node, json.state.epoch, revision), { source: node, sentAt: json.sentAt, listening, inBurst: true });
    }
    return { confirmed: json.increments ?? json.applied ?? 0, problem };
  }));
  const confirmed = results.reduce((sum, result) => sum + result.confirmed, 0);
  const problems = results.flatMap((result) => result.problem ?? []);
  if (problems.length > 0) {
    say([`The nodes confirmed ${confirmed} of ${BURST * results.length} updates.`, ...problems].join('\n'), 'bad');
  } else {
    say(`The nodes applied ${confirmed} concurrent updates.`, 'good');
  }
}

async function control(node, action) {
  const { problem } = await post(node, action);
  say(problem ?? '', problem ? 'bad' : 'idle');
}

// Drawing

/** Unlike the attribute disabled, this keeps the focus on the button. */
function enable(button, enabled) {
  button.setAttribute('aria-disabled', !(enabled && cluster?.started));
}

function drawCluster() {
  if (cluster) {
    setText($('mode'), cluster.mode);
    setText($('store'), `three processes on ${cluster.store}`);
    setText($('headline'), isShared()
      ? 'Update one node. The listeners of all nodes receive it.'
      : 'Update one node. Only its own listener receives it.');
    $('takeover').hidden = !isShared();
    pill($('stream'), 'live', 'good');
  } else if (cluster === null) {
    pill($('stream'), 'offline', 'bad');
  }
  setText($('notice'), notice());
  setText($('failures'), nodes.flatMap((node) => node.view?.failure ?? []).join('\n\n'));
  enable($('burst'), nodes.some(isRunning));
}

function notice() {
  if (!cluster) {
    return cluster === null ? 'The cluster does not respond. Run mvn -Pcluster to start it again.' : '';
  }
  if (!cluster.started) {
    return 'The cluster is starting …';
  }
  if (!isShared()) {
    return 'In local mode, each node has its own counter, leader and job, and a restart loses them. Omit -Dmode to share them.';
  }
  if (cluster.mode === 'raft' && nodes.filter(hasEnded).length > 1) {
    return 'Raft needs two of the three nodes. Updates fail until two nodes run again.';
  }
  return '';
}

function statusOf(node) {
  if (!isRunning(node)) {
    return node.view?.status.toLowerCase() ?? 'unknown';
  }
  const feed = node.view.state?.status.toLowerCase() ?? 'no reply';
  return feed === 'current' ? 'running' : feed;
}

function drawNode(node) {
  const { view, parts } = node;
  const status = statusOf(node);
  pill(parts.status, status, LEVELS[status] ?? 'warn');
  node.card.classList.toggle('down', !isRunning(node));
  if (isRunning(node)) {
    parts.link.href = view.url;
  } else {
    parts.link.removeAttribute('href');
  }
  if (view?.state) {
    showNumber(parts.counter, view.state.value.counter);
  } else {
    setText(parts.counter, '–');
  }
  setText(parts.power, hasEnded(node) ? 'Start' : 'Stop');
  enable(parts.increment, isRunning(node));
  enable(parts.power, isRunning(node) || hasEnded(node));
  enable(parts.kill, view && !hasEnded(node));

  if (hasEnded(node)) {
    announce(node, 'status', view.status + view.startedAt, ENDINGS[view.status]);
  } else if (status === 'stopping') {
    announce(node, 'status', status + view.startedAt, 'is stopping');
  } else if (isRunning(node) && node.announced.status) {
    announce(node, 'status', view.startedAt, 'is running again');
  }
  drawRoles(node);
  if (view?.changes || view?.status === 'STARTING') {
    drawCalls(node, view.changes ?? []);
  }
}

function drawRoles(node) {
  const term = node.view?.nodes?.nodes.find((each) => each.name === node.name)?.leaderSince;
  setText(node.parts.leader, term ? 'leader' : '');
  if (term) {
    announce(node, 'term', term, 'is the leader');
  }
  const run = isRunning(node) && node.job?.running?.here && node.job.running;
  setText(node.parts.job, run ? 'runs job' : '');
  if (run && run.attempt > 1) {
    announce(node, 'run', run.due + run.attempt, `repeats the job as attempt ${run.attempt}`);
  }
}

/** Keeps the existing rows in place, so that only a new call is highlighted. */
function drawCalls(node, changes) {
  const rows = new Map();
  for (const { state, at } of changes.slice(0, ROWS).reverse()) {
    const key = `${at}/${state.version}`;
    const element = node.rows.get(key) ?? Object.assign(row('', '', ''), { className: 'fresh' });
    describe(node, state, at).forEach((text, column) => setText(element.cells[column], text));
    if (!element.isConnected) {
      node.parts.calls.prepend(element);
    }
    rows.set(key, element);
  }
  [...node.rows].filter(([key]) => !rows.has(key)).forEach(([, element]) => element.remove());
  node.rows = rows;
}

function describe(node, state, at) {
  const counter = integers.format(state.value.counter);
  const update = updates.get(keyOf(node, state.epoch, state.version));
  if (!update) {
    return [counter, state.present ? '–' : 'deleted', ''];
  }
  if (!update.listening.includes(runOf(node))) {
    return [counter, 'at start', ''];
  }
  const source = update.source === node ? 'here' : `from ${update.source.name}`;
  // The updates of a burst share one request, so their own start is unknown.
  return [counter, source, update.inBurst ? '' : `${integers.format(Date.parse(at) - update.sentAt)} ms`];
}

/** Adds a line to the list of events, once for each id. */
function announce(node, subject, id, text) {
  if (node.announced[subject] !== id) {
    node.announced[subject] = id;
    const item = create('li');
    item.append(create('time', { className: 'mono', textContent: new Date().toLocaleTimeString('en-GB') }), `Node ${node.name} ${text}.`);
    $('events').prepend(item);
    $('events').children[EVENTS]?.remove();
  }
}

// Polling

/** Resolves to the JSON of a resource, or to null. The server limits the wait for a node. */
const read = (path) => fetch(path).then(async (response) => (response.ok ? parse(await response.text()) : null)).catch(() => null);

/** Reads a resource at intervals while the page is visible. Returns a function that reads it at once. */
function poll(path, intervalMs, accept, isWanted = () => true) {
  let requested = 0;
  let shown = 0;
  async function refresh() {
    const number = ++requested;
    const json = isWanted() ? await read(path) : null;
    if (number > shown) {
      shown = number;
      accept(json);
      drawCluster();
      nodes.forEach(drawNode);
    }
  }
  async function repeat() {
    try {
      if (!document.hidden) {
        await refresh();
      }
    } finally {
      setTimeout(repeat, intervalMs);
    }
  }
  repeat();
  return refresh;
}

onClick($('burst'), burst);
poll('cluster', 1_000, (json) => { cluster = json; });
for (const node of nodes) {
  node.refresh = poll(`nodes/${node.name}/view`, 500, (json) => { node.view = json; });
  // Reading the job needs the store, so it must not delay the view.
  poll(`nodes/${node.name}/job`, 1_000, (json) => { node.job = json; }, () => isRunning(node));
}
