// The live page. Events update a small model, which is drawn at most once per frame.
// The script is one long file because all panels share that model and the sample has no front-end build.
// Text from the state is always inserted with textContent, never as markup.

import { followState } from './distsync/follow.js';
import { $, create, integers, parse, pill, problemOf, request, setText, showNumber } from './panels/panel.js';

const MAX_ROWS = 60;
const MAX_TRACKED_CHANGES = 3000;
const BURST = 500;
const MAX_SAMPLES = BURST; // the figures after a burst describe exactly that burst
const MIN_BARS = 60;
const NODES_POLL_MS = 500;
const HOLD_SECONDS = 10;
const LOSS_NOTICE_MS = 10_000;
const CLICK_MATCH_MS = 1_500;
const PAUSE_AFTER_MS = 30_000; // a tab that was just hidden still measures the clicks in another
const LONG_MAX = 2n ** 63n - 1n;

const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

/** Converts a timestamp to fractional Unix milliseconds, so that the tabs of one browser can compare times. */
const absolute = (timeStamp) => performance.timeOrigin + timeStamp;
const now = () => absolute(performance.now());

/** Parses a whole number such as 1000, 1,000, 1 000 or 1,00,000. Returns null for any other text. */
function parseWholeNumber(text) {
  const plain = text.normalize('NFKC').trim().replace('\u2212', '-'); // accepts full-width digits and the Unicode minus
  const match = /^([+-]?)(\d+|\d{1,3}([, _'’])(?:\d{2,3}\3)*\d{3})$/.exec(plain);
  return match && BigInt(match[2].replace(/\D/g, '')) * (match[1] === '-' ? -1n : 1n);
}

const keyOf = (view) => `${view.epoch}-${view.version}`;
const isNewer = (a, b) => a.epoch > b.epoch || (a.epoch === b.epoch && a.version > b.version);

/** A map that evicts its oldest entry when it is full. */
class BoundedMap extends Map {
  set(key, value) {
    super.set(key, value);
    if (this.size > MAX_TRACKED_CHANGES) {
      this.delete(this.keys().next().value);
    }
    return this;
  }
}

// ---------------------------------------------------------------------------------------------------------- model

const model = {
  connected: false,
  source: { node: '', mode: '', status: 'RESYNCING' }, // the node that sends the states
  view: null, // the latest state from the node, with the members of `source`
  seen: 0, // changes that arrived on this page
  rows: [], // newest first
  samples: [], // latencies in ms, oldest first
  measured: 0, // total number of latency samples
  cluster: null, // the latest list of nodes
};
const arrivals = new BoundedMap(); // key -> arrival time of the change
const clicks = new BoundedMap(); // key -> { at, from, latency } of the click that caused the change

let clickMatchTimer = 0;

function onStateEvent(view, name, at) {
  const previous = model.view;
  model.view = view;
  if (name === 'snapshot' && previous && keyOf(previous) === keyOf(view)) {
    return;
  }
  if (name !== 'snapshot') {
    model.seen += 1;
    if (view.status === 'CURRENT') {
      arrivals.set(keyOf(view), at); // a replayed change has no meaningful latency
    }
    addRow(rowOf(view, previous, name === 'reset'));
    measureClick(keyOf(view));
    clickMatchTimer ||= setTimeout(() => {
      clickMatchTimer = 0;
      draw();
    }, CLICK_MATCH_MS + 100);
  }
}

function rowOf(view, before, reset = false) {
  return {
    key: keyOf(view),
    epoch: view.epoch,
    version: view.version,
    present: view.present,
    counter: view.value.counter,
    note: view.value.note,
    what: reset ? describeReset(view, before) : describeChange(view, before),
  };
}

function describeReset(view, before) {
  const count = before && before.epoch === view.epoch ? view.version - before.version - 1 : 0;
  return { kind: 'skip', text: count > 0 ? `${integers.format(count)} skipped` : 'new epoch' };
}

/** The state before the first change of an epoch. */
const INITIAL_STATE = { version: 0, present: false, value: { counter: 0, note: '' } };

/** Describes a change by comparing it with the previous state, if that state is known. */
function describeChange(view, known) {
  if (!view.present) {
    return { kind: 'delete', text: 'deleted' };
  }
  const before = view.version === 1 ? INITIAL_STATE : known;
  if (before?.version !== view.version - 1) {
    return { kind: 'set', text: 'written' };
  }
  const added = BigInt(view.value.counter) - BigInt(before.value.counter);
  if (added > 0n && view.value.note === before.value.note) {
    return { kind: 'add', added };
  }
  return { kind: 'set', text: before.present ? 'replaced' : 'created' };
}

function addRow(row) {
  const at = model.rows.findIndex((other) => !isNewer(other, row));
  if (at >= 0 && model.rows[at].key === row.key) {
    return;
  }
  model.rows.splice(at < 0 ? model.rows.length : at, 0, row);
  model.rows.length = Math.min(model.rows.length, MAX_ROWS);
}

/** Records the latency of a single change once both its click and its arrival are known. */
function measureClick(key) {
  const click = clicks.get(key);
  if (click && click.latency === undefined && arrivals.has(key)) {
    click.latency = Math.max(0, arrivals.get(key) - click.at);
    addSample(click.latency);
  }
}

function addSample(latency) {
  model.measured += 1;
  model.samples.push(latency);
  model.samples.splice(0, model.samples.length - MAX_SAMPLES);
}

// ------------------------------------------------------------------------------------------ clicks in other tabs

const tabs = 'BroadcastChannel' in window ? new BroadcastChannel('distsync-sample') : null;

/** Shares the changes of a click with all tabs. Each has its key, and the time of the click or its own latency. */
function broadcastClick(changes) {
  recordClick(changes, 'this tab');
  tabs?.postMessage(changes);
}

function recordClick(changes, from) {
  for (const { key, at, latency } of changes) {
    clicks.set(key, { at, from, latency });
    if (latency === undefined) {
      measureClick(key);
    } else {
      addSample(latency);
    }
  }
  draw();
}

tabs?.addEventListener('message', ({ data }) => recordClick(data, 'other tab'));

// ------------------------------------------------------------------------------------------------------- drawing

let drawing = false;
let titleTimer = 0;

function draw() {
  if (!drawing && !document.hidden) {
    drawing = true;
    requestAnimationFrame(() => {
      drawing = false;
      drawState();
      drawRows();
      drawTiming();
      drawNodes();
      drawLock();
      drawReadiness();
      drawReplies();
    });
  }
  // Background tabs get no animation frames, so a timer updates the title.
  titleTimer ||= setTimeout(updateTitle, 100);
}

function updateTitle() {
  titleTimer = 0;
  const { view } = model;
  if (view) {
    document.title = `${view.present ? integers.format(view.value.counter) : presenceOf(view)} · distsync`;
  }
}

document.addEventListener('visibilitychange', draw);

/** A node that is not current cannot know that nothing is stored. */
const presenceOf = (view) => (view.present ? 'stored' : view.status === 'CURRENT' ? 'absent' : 'unknown');

const EMPTY_NOTES = { stored: 'no note', absent: 'nothing is stored; an increment starts from zero', unknown: '' };

function drawState() {
  const { view } = model;
  if (!view) {
    return;
  }
  if (presenceOf(view) === 'unknown') {
    animation.target = null;
    $('counter').textContent = '–';
  } else {
    countTo(view.value.counter);
  }
  $('presence').textContent = presenceOf(view);
  $('presence').dataset.present = view.present;
  $('state').classList.toggle('absent', !view.present);
  $('note').textContent = (view.present && view.value.note) || EMPTY_NOTES[presenceOf(view)];
  $('note').dataset.empty = !view.present || view.value.note === '';
  $('revision').textContent = integers.format(view.version);
  $('epoch').textContent = view.epoch;
  $('seen').textContent = integers.format(model.seen);
  $('node').textContent = view.node;
  $('mode').textContent = view.mode;
  drawFeed(view);
  announce();
}

const FEED_LEVELS = { CURRENT: 'good', RESYNCING: 'warn', STALE: 'bad', FAILED: 'bad' };

/** Shows the node's feed status. The status is unknown while the page is disconnected. */
function drawFeed(view) {
  if (model.connected) {
    pill($('feed'), view.status.toLowerCase(), FEED_LEVELS[view.status] ?? 'warn');
  } else {
    pill($('feed'), 'unknown', 'idle');
  }
}

function drawReadiness() {
  const { view, connected } = model;
  if (!view) {
    return;
  }
  if (!connected) {
    pill($('readiness'), 'Not ready: this page is not connected to its node.', 'bad');
  } else if (view.status === 'CURRENT') {
    pill($('readiness'), 'Ready. Open a second tab and click.', 'idle');
  } else if (view.status === 'RESYNCING') {
    pill($('readiness'), 'Not ready: this node is catching up.', 'warn');
  } else if (view.mode === 'raft') {
    pill($('readiness'), 'Not ready: this node reaches no majority. Start the other Raft members.', 'bad');
  } else {
    pill($('readiness'), 'Not ready: this node does not reach its store.', 'bad');
  }
}

const animation = { shown: 0, target: 0, from: 0, since: 0, running: false };

/** Animates the counter to its new value, unless the user prefers reduced motion or a value is a BigInt. */
function countTo(target) {
  if (target === animation.target) {
    return;
  }
  const skipAnimation = reducedMotion.matches || typeof target === 'bigint' || typeof animation.shown === 'bigint';
  animation.target = target;
  animation.from = animation.shown;
  animation.since = performance.now();
  if (skipAnimation) {
    showCounter(target);
  } else if (!animation.running) {
    animation.running = true;
    requestAnimationFrame(count);
  }
}

function count(time) {
  const { from, target, since } = animation;
  if (typeof target !== 'number' || typeof from === 'bigint') {
    animation.running = false;
    return;
  }
  const progress = Math.min(1, Math.max(0, time - since) / 320);
  showCounter(progress === 1 ? target : Math.round(from + (target - from) * (1 - (1 - progress) ** 3)));
  animation.running = progress < 1;
  if (animation.running) {
    requestAnimationFrame(count);
  }
}

function showCounter(value) {
  animation.shown = value;
  showNumber($('counter'), value);
  const { length } = $('counter').textContent;
  $('counter').dataset.size = length > 18 ? 'huge' : length > 10 ? 'long' : '';
}

let announceTimer = 0;

/** Announces the state to screen readers. Throttling keeps a burst from flooding them. */
function announce() {
  if (!announceTimer) {
    announceTimer = setTimeout(() => {
      announceTimer = 0;
      const { view } = model;
      setText($('announcement'), view.present
        ? `Counter ${view.value.counter}, revision ${view.version}.`
        : `State ${presenceOf(view)}, revision ${view.version}.`);
    }, 1_500);
  }
}

const drawn = new Map(); // key -> table row

function drawRows() {
  const body = $('rows');
  const wanted = new Set(model.rows.map((row) => row.key));
  for (const [key, element] of drawn) {
    if (!wanted.has(key)) {
      element.remove();
      drawn.delete(key);
    }
  }
  model.rows.forEach((row, index) => {
    let element = drawn.get(row.key);
    if (!element) {
      element = tableRow(row);
      element.classList.toggle('fresh', arrivals.has(row.key));
      drawn.set(row.key, element);
    }
    if (body.children[index] !== element) {
      body.insertBefore(element, body.children[index] ?? null);
    }
    drawLatency(element, row);
  });
  $('empty').hidden = model.rows.length > 0;
}

function tableRow(row) {
  const element = document.createElement('tr');
  showNumber(cell(element, 'revision'), row.version);
  const what = document.createElement('span');
  what.className = 'kind';
  what.dataset.kind = row.what.kind;
  if (row.what.kind === 'add') {
    showNumber(what, row.what.added, '+');
  } else {
    what.textContent = row.what.text;
  }
  cell(element, 'what').append(what);
  const value = cell(element, 'value', '–');
  if (row.present) {
    showNumber(value, row.counter);
  }
  const note = cell(element, 'text', row.present ? row.note : '');
  note.title = row.present ? row.note : '';
  cell(element, 'from');
  cell(element, 'latency');
  return element;
}

function cell(row, className, text = '') {
  const element = document.createElement('td');
  element.className = className;
  element.textContent = text;
  row.append(element);
  return element;
}

function drawLatency(element, row) {
  const { from, latency } = clicks.get(row.key) ?? {};
  element.querySelector('.from').textContent = from ?? unmatchedOrigin(row);
  element.querySelector('.latency').textContent = latency === undefined ? '–' : formatDuration(latency);
}

/** Labels a change without a matching click. The label is blank while a click's response may still be in flight. */
function unmatchedOrigin(row) {
  const arrival = arrivals.get(row.key);
  return arrival === undefined ? 'earlier' : now() - arrival < CLICK_MATCH_MS ? '' : 'elsewhere';
}

/** Returns a duration as [number, unit], with about three significant digits. */
function durationParts(ms) {
  if (ms < 1) {
    return [(ms * 1000).toFixed(0), 'µs'];
  }
  return ms < 1000 ? [ms.toFixed(ms < 100 ? 1 : 0), 'ms'] : [(ms / 1000).toFixed(ms < 10_000 ? 2 : 1), 's'];
}

const formatDuration = (ms) => durationParts(ms).join(' ');

let charted = 0;

function drawTiming() {
  const { samples, measured } = model;
  if (measured === charted) {
    return;
  }
  charted = measured;
  const sorted = [...samples].sort((a, b) => a - b);
  drawFigure('median', sorted[sorted.length >> 1]);
  drawFigure('fastest', sorted[0]);
  drawFigure('slowest', sorted[sorted.length - 1]);
  $('timing-count').textContent = samples.length === 1 ? 'one change' : `last ${samples.length} changes`;
  const bars = Math.max(MIN_BARS, samples.length);
  const barSpacing = 240 / bars;
  const first = bars - samples.length;
  $('chart').replaceChildren(...samples.map((sample, index) => {
    const height = Math.max(1, (sample / sorted[sorted.length - 1]) * 56);
    const bar = document.createElementNS('http://www.w3.org/2000/svg', 'rect');
    bar.setAttribute('x', ((first + index) * barSpacing).toFixed(2));
    bar.setAttribute('y', (56 - height).toFixed(2));
    bar.setAttribute('width', (barSpacing < 2 ? barSpacing : barSpacing * 0.7).toFixed(2));
    bar.setAttribute('height', height.toFixed(2));
    return bar;
  }));
}

function drawFigure(id, ms) {
  const [value, unit] = durationParts(ms);
  $(id).textContent = value;
  $(`${id}-unit`).textContent = unit;
}

// ------------------------------------------------------------------------------------------------ nodes and lock

const leads = (node) => node.leaderSince !== null;
const byTime = (a, b) => Date.parse(a.lock.at) - Date.parse(b.lock.at);

/** Returns the holder. During a hand-off two nodes may report HELD, and the larger token is the newer grant. */
const holder = (nodes) => nodes.filter((node) => node.lock?.state === 'HELD')
  .sort((a, b) => (a.lock.token < b.lock.token ? 1 : -1))[0];

/** Returns this node's entry in the list of nodes. */
const thisNode = () => model.cluster?.nodes.find((node) => node.name === model.cluster.node);

/** Formats whole seconds. Clock skew between browser and node can make the input negative. */
const seconds = (ms) => `${Math.max(0, Math.round(ms / 1_000))} s`;

function drawNodes() {
  const { cluster } = model;
  if (!cluster) {
    return;
  }
  const { nodes, node: here, status } = cluster;
  if (model.connected) {
    pill($('nodes-status'), status.toLowerCase(), FEED_LEVELS[status] ?? 'warn');
  } else {
    pill($('nodes-status'), 'unknown', 'idle');
  }
  $('nodes').replaceChildren(...nodes.map((node) => {
    const row = document.createElement('tr');
    const name = cell(row, 'name', node.name === here ? `${node.name} (this page)` : node.name);
    name.title = `${node.host}:${node.port}`;
    cell(row, 'status', node.status.toLowerCase());
    cell(row, 'leads', leads(node) ? seconds(Date.now() - Date.parse(node.leaderSince)) : '–');
    cell(row, 'started', node.startedAt ? new Date(node.startedAt).toLocaleTimeString() : '–');
    cell(row, 'lock-part', node.lock ? node.lock.state.toLowerCase().replace('_', ' ') : '–');
    return row;
  }));
  const leader = model.connected && status === 'CURRENT' ? nodes.find(leads) : undefined;
  setText($('leader'), leader ? `${leader.name} is the leader.` : 'No leader is known.');
  $('resign').setAttribute('aria-disabled', leader?.name !== here);
}

function drawLock() {
  const nodes = model.cluster?.nodes ?? [];
  const held = holder(nodes);
  const lost = nodes.filter((node) => node.lock?.state === 'LOST' && Date.now() - Date.parse(node.lock.at) < LOSS_NOTICE_MS)
    .map((node) => `Node ${node.name} lost the lock at ${new Date(node.lock.at).toLocaleTimeString()}.`);
  const known = model.connected && model.cluster?.status === 'CURRENT';
  const text = held ? `${held.name} holds the lock with this token:` : 'The lock is free.';
  setText($('lock-holder'), known ? text : 'The holder is unknown.');
  setText($('lock-lost'), lost.join(' '));
  $('lock-lost').hidden = lost.length === 0;
  showToken($('lock-token'), known && held ? held.lock.token : '');
  $('lock-remaining').textContent = known && held ? `for ${seconds(Date.parse(held.lock.at) - Date.now())} more` : '';
  const waiting = nodes.filter((node) => node.lock?.state === 'WAITING').sort(byTime).map((node) => node.name);
  $('lock-waiting').textContent = waiting.length ? `Waiting: ${waiting.join(', ')}.` : 'No node is waiting.';
  $('lock-waiting').hidden = !known;
}

/** Shows a token as the logs and exceptions do. The last digits are bold, because they differ between grants. */
function showToken(element, token) {
  if (element.textContent !== token) {
    const [digits] = /[^0-][^-]*$|$/.exec(token);
    element.replaceChildren(token.slice(0, token.length - digits.length), create('b', { textContent: digits }));
  }
}

const followUps = new Map(); // id of a status line -> function that may return its next text

/** Shows a reply below its button. Each redraw calls `next`, and the first text that it returns replaces the reply. */
function reply(line, text, level = 'idle', next = null) {
  pill($(line), text, level);
  followUps.set(line, next);
}

function drawReplies() {
  for (const [line, next] of followUps) {
    const text = next?.();
    if (text) {
      reply(line, text);
    }
  }
}

const LOCK_OUTCOMES = {
  RELEASED: 'This node has released the lock.',
  LOST: 'This node has lost the lock.',
  NOT_GRANTED: 'This node did not get the lock.',
};

/** Returns a function that yields a message once this node's current lock request has ended. */
function lockOutcome() {
  const before = thisNode()?.lock?.at;
  return () => {
    const lock = thisNode()?.lock;
    return lock && lock.at !== before ? LOCK_OUTCOMES[lock.state] : null;
  };
}

// --------------------------------------------------------------------------------------------------- the stream

const DISCONNECTED = { OFFLINE: ['reconnecting', 'warn'], PAUSED: ['paused', 'idle'], DENIED: ['denied', 'bad'] };

let streamStatus = '';
let isFollowing = false; // whether a message has arrived since the page was last disconnected

function onStream(_, status, { message }) {
  const at = now();
  if (status !== streamStatus) {
    streamStatus = status;
    onStatus(status);
  }
  if (message) {
    const { reset, earlier = [], ...latest } = message;
    const isKnown = isFollowing && keyOf(viewOf(latest)) === keyOf(model.view);
    const name = !reset ? 'change' : isFollowing && !isKnown ? 'reset' : 'snapshot';
    isFollowing = true;
    [...earlier, latest].forEach((change) => onStateEvent(viewOf(change), name, at));
    draw();
    if (name === 'snapshot') {
      fillFromHistory();
    }
  }
}

function onStatus(status) {
  if (status in DISCONNECTED) {
    isFollowing = false;
    setConnection(false, ...DISCONNECTED[status]);
    return;
  }
  setConnection(true, ...(status === 'RESYNCING' ? ['catching up', 'warn'] : ['live', 'good']));
  updateSource({ status });
  identifyNode(); // the stream may have moved to another node
  refreshNodes();
}

function setConnection(connected, text, level) {
  model.connected = connected;
  pill($('stream'), text, level);
  draw();
}

/** Gives a change of the stream the form of `api/state`. Its version is `epoch-revision@link` or `absent`. */
function viewOf({ value, present, version }) {
  const [, epoch = 0, revision = 0] = /^(\d+)-(\d+)/.exec(version) ?? [];
  return { ...model.source, value, present, epoch: Number(epoch), version: Number(revision) };
}

function updateSource(members) {
  Object.assign(model.source, members);
  model.view &&= { ...model.view, ...model.source };
  draw();
}

/** Resolves to the JSON of a resource, or to null. The event stream reports connection problems. */
async function read(path) {
  const { ok, json } = await request('GET', path);
  return ok ? json : null;
}

async function identifyNode() {
  const source = await read('api/state/source');
  if (source) {
    if (source.status !== 'CURRENT') {
      // The stream sends no state before the node has reached its store.
      model.view ??= { ...source, value: { counter: 0, note: '' }, present: false, version: 0, epoch: 0 };
    }
    updateSource({ node: source.node, mode: source.mode });
  }
}

let readingNodes = false;

/** The list of nodes combines the registry with an election. It is not one topic, so the page polls it. */
async function refreshNodes() {
  if (model.connected && !readingNodes && !document.hidden) {
    readingNodes = true;
    model.cluster = (await read('api/nodes')) ?? model.cluster;
    readingNodes = false;
    draw();
  }
}

setInterval(refreshNodes, NODES_POLL_MS);

/** Loads the changes from before the page connected. They have no arrival time and therefore no latency. */
async function fillFromHistory() {
  const states = ((await read('api/changes')) ?? []).map((entry) => entry.state);
  states.forEach((state, index) => addRow(rowOf(state, states[index + 1])));
  draw();
}

// -------------------------------------------------------------------------------------------------------- clicks

/** Sends a change and resolves to the result. On failure, replies (followed by `next`) and resolves to null. */
async function sendChange(line, method, path, { body, next } = {}) {
  reply(line, '', 'busy');
  const result = await request(method, path, body);
  const { ok, headers, json } = result;
  if (!ok) {
    if ((json.errors ?? []).map(({ field, message }) => setFieldError(field, message)).some(Boolean)) {
      askForCorrection();
    } else {
      reply(line, problemOf(result), 'bad', next);
    }
    return null;
  }
  const onNode = /dur=([\d.]+)/.exec(headers.get('Server-Timing') ?? '');
  return { json, onNodeMs: onNode ? Number(onNode[1]) : null };
}

function askForCorrection() {
  reply('put-message', 'Not applied: Please correct the marked field.', 'bad',
    () => document.querySelector('[aria-invalid=true]') ? null : 'The field is corrected.');
}

function confirmChange(line, summary, at, onNodeMs) {
  const share = onNodeMs === null ? '' : ` (${formatDuration(onNodeMs)} on the node)`;
  reply(line, `${summary}, confirmed after ${formatDuration(now() - at)}${share}.`, 'good');
}

/** Handles the clicks of a button, but ignores them while the handler runs. */
function onClickOnce(id, handler) {
  const button = $(id);
  button.addEventListener('click', () => {
    if (button.getAttribute('aria-disabled') !== 'true') {
      button.setAttribute('aria-disabled', 'true');
      handler().finally(() => button.removeAttribute('aria-disabled'));
    }
  });
}

$('increment').addEventListener('click', async (event) => {
  const at = absolute(event.timeStamp);
  const result = await sendChange('message', 'POST', 'api/state/increment');
  if (result) {
    broadcastClick([{ key: keyOf(result.json), at }]);
    confirmChange('message', `Revision ${integers.format(result.json.version)}`, at, result.onNodeMs);
  }
});

onClickOnce('burst', async () => {
  const result = await sendChange('message', 'POST', `api/state/burst?n=${BURST}`);
  if (result) {
    const { increments, threads, micros, medianMicros, slowestMicros, revisions, latencyMicros, state } = result.json;
    broadcastClick(revisions.map((version, index) =>
      ({ key: keyOf({ epoch: state.epoch, version }), latency: latencyMicros[index] / 1000 })));
    reply('message', `${increments} increments by ${threads} threads in ${formatDuration(micros / 1000)}. `
      + `Median ${formatDuration(medianMicros / 1000)}, slowest ${formatDuration(slowestMicros / 1000)}.`, 'good');
  }
});

$('put-form').addEventListener('submit', async (event) => {
  event.preventDefault();
  const at = absolute(event.timeStamp);
  ['counter', 'note'].forEach((field) => setFieldError(field, ''));
  const counter = parseWholeNumber($('put-counter').value);
  if (counter === null || counter > LONG_MAX || counter < -LONG_MAX - 1n) {
    setFieldError('counter', counter === null ? 'Please enter a whole number, such as 1,000.'
      : `Please enter a number from ${integers.format(-LONG_MAX - 1n)} to ${integers.format(LONG_MAX)}.`);
    askForCorrection();
    $('put-counter').focus();
    return;
  }
  // JSON.stringify cannot serialize a BigInt.
  const body = `{"counter":${counter},"note":${JSON.stringify($('put-note').value)}}`;
  const result = await sendChange('put-message', 'PUT', 'api/state', { body });
  if (result) {
    broadcastClick([{ key: keyOf(result.json), at }]);
    confirmChange('put-message', `Revision ${integers.format(result.json.version)}`, at, result.onNodeMs);
  }
});

$('delete').addEventListener('click', async (event) => {
  const at = absolute(event.timeStamp);
  const result = await sendChange('put-message', 'DELETE', 'api/state');
  if (result && !result.json.deleted) {
    reply('put-message', 'There was nothing to delete.');
  } else if (result) {
    const { state } = result.json;
    if (!state.present) {
      broadcastClick([{ key: keyOf(state), at }]);
    }
    confirmChange('put-message', 'Deleted', at, result.onNodeMs);
  }
});

$('resign').addEventListener('click', async (event) => {
  if (event.currentTarget.getAttribute('aria-disabled') === 'true') {
    reply('resign-message', 'Only the leader can resign.', 'idle',
      () => $('resign').getAttribute('aria-disabled') === 'true' ? null : 'This node is now the leader.');
  } else if (await sendChange('resign-message', 'POST', 'api/nodes/resign')) {
    reply('resign-message', 'Resigned. The next candidate leads, or this node again if it is alone.', 'good');
  }
});

$('hold').addEventListener('click', async () => {
  const next = lockOutcome();
  if (await sendChange('hold-message', 'POST', `api/lock/hold?seconds=${HOLD_SECONDS}`, { next })) {
    reply('hold-message', 'This node has requested the lock.', 'good', next);
  }
});

onClickOnce('fence', async () => {
  const line = 'fence-message';
  const steps = document.querySelectorAll('#fence-steps p');
  steps.forEach((step) => step.replaceChildren());
  const first = await sendChange(line, 'POST', 'api/guarded/token');
  if (!first) {
    return;
  }
  const { token } = first.json;
  showStep(steps[0], token, 'granted', 'idle');
  const next = await sendChange(line, 'POST', 'api/guarded/write');
  if (!next) {
    return;
  }
  showStep(steps[1], next.json.token, 'accepted', 'good');
  const late = await request('POST', `api/guarded/write?token=${token}`);
  if (late.status === 409) {
    showStep(steps[2], token, 'rejected', 'bad');
    reply(line, 'The write with the old token changed nothing.', 'good');
  } else {
    reply(line, late.ok ? 'The write with the old token was accepted.' : problemOf(late), 'bad');
  }
});

function showStep(step, token, outcome, level) {
  step.replaceChildren(create('code', { className: 'token' }), create('span', { className: 'tag' }));
  showToken(step.firstChild, token);
  pill(step.lastChild, outcome, level);
}

for (const field of ['counter', 'note']) {
  $(`put-${field}`).addEventListener('input', () => setFieldError(field, ''));
}

$('put-note').addEventListener('input', () => {
  $('put-note-length').textContent = `${integers.format($('put-note').value.length)} / 1,000`;
});

/** Shows or clears the error of a form field. Returns whether the field exists. */
function setFieldError(field, message) {
  const input = $(`put-${field}`);
  if (!input) {
    return false;
  }
  $(`put-${field}-error`).textContent = message;
  input.setAttribute('aria-invalid', message !== '');
  return true;
}

followState('api/events', onStream, { parse, pauseAfter: PAUSE_AFTER_MS });
