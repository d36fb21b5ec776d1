// Downloads a backup. The browser receives a file only after the whole response has arrived.

import { get, isExposed, mayOnlyRead, post, session } from './api.js';
import { announce, confirm } from './dialog.js';
import { h } from './dom.js';
import { bytes, count, duration } from './format.js';
import { Reading } from './live.js';
import { facts } from './values.js';
import { button, card, empty, heading, notExposed, notice, readOnlyNotice, sentence, whenRead } from './widgets.js';

const TITLE = 'Backup';
const KEEP_FILE_MILLIS = 600_000;

/** The download in progress. It continues while the operator looks at other screens. */
let running = null;

addEventListener('beforeunload', (event) => running && event.preventDefault());

export function backupScreen() {
  if (!isExposed('syncbackup') || !session.writable.includes('syncbackup')) {
    const access = ['Also set ', h('code', {}, 'management.endpoint.syncbackup.access=unrestricted'), '. A backup contains all values, so secure the endpoint first.'];
    return { title: TITLE, readings: () => [], view: () => [heading(TITLE), notExposed('syncbackup', access)] };
  }
  const node = new Reading(() => get(['syncbackup']));
  return {
    title: TITLE,
    readings: () => [node],
    view: () => [
      heading(TITLE, 'One file with the data of the store. An empty store of any mode can restore it.',
        node.value && !running && !mayOnlyRead(['syncbackup']) && h('button.primary', { type: 'button', onclick: ask }, 'Download a backup')),
      mayOnlyRead(['syncbackup']) && readOnlyNotice(),
      running && card('Download', progress(node.value?.running)),
      whenRead(node, (value) => [
        value.running && !running && card('Running on this node', facts(value.running)),
        card('Last backup of this node', value.last ? facts(value.last) : empty('This node has made no backup since its start.')),
      ]),
    ],
  };
}

/** The size of a backup is unknown until its end. */
function progress(onNode) {
  return h('div.toolbar', {},
    h('progress', { 'aria-label': 'Backup in progress' }),
    h('p', { id: 'backup-progress' }, `${bytes(running.bytes)} received in ${duration(Date.now() - running.start)}`,
      onNode && `, ${count(onNode.topics, 'topic')} read`),
    button('Cancel', () => running.abort.abort()));
}

function ask() {
  confirm({
    title: 'Download a backup',
    verb: 'Download',
    content: notice('warn', 'The file contains all values, and is not encrypted.', 'The applications continue to run. Keep this tab open until the download ends.'),
    submit: async (fields) => {
      download(fields);
      return { outcome: 'applied' };
    },
  });
}

async function download(fields) {
  running = { bytes: 0, start: Date.now(), abort: new AbortController() };
  const { signal } = running.abort;
  try {
    const response = await post(['syncbackup'], fields, signal);
    const name = /filename="([^"]+)"/.exec(response.headers.get('Content-Disposition'))?.[1];
    if (!name) throw new Error('The response is not a backup. A proxy or a login page may have answered.');
    const file = await receive(response);
    save(file, name);
    announce('good', 'The backup is complete.', `${name} has ${bytes(file.size)}.`);
  } catch (failure) {
    if (signal.aborted) announce('idle', 'The backup was cancelled.', 'No file was saved.');
    else announce('bad', 'The backup failed.', sentence(failure.message), ' No file was saved.');
  }
  running = null;
  dispatchEvent(new Event('changed'));
}

function receive(response) {
  const counter = new TransformStream({
    transform(chunk, controller) {
      running.bytes += chunk.byteLength;
      controller.enqueue(chunk);
    },
  });
  return new Response(response.body.pipeThrough(counter)).blob().catch(() => {
    throw new Error('The transfer broke off, or the browser has no room for the file.');
  });
}

function save(file, name) {
  const url = URL.createObjectURL(file);
  Object.assign(document.createElement('a'), { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), KEEP_FILE_MILLIS);
}
