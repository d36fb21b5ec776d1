// Downloads a backup. The browser receives a file only after its checksums have proved it whole.

import { get, mayOnlyRead, post, session } from './api.js';
import { BackupCheck } from './backup-check.js';
import { announce, confirm } from './dialog.js';
import { h } from './dom.js';
import { bytes, count, duration } from './format.js';
import { Reading } from './live.js';
import { facts, show, time } from './values.js';
import { button, card, heading, notice, readOnlyNotice, sentence, settingNotice, table, whenRead } from './widgets.js';

const TITLE = 'Backup';
const KEEP_FILE_MILLIS = 600_000;
const MAX_RECORDS = 10;

/** The download in progress. It continues while the operator looks at other screens. */
let running = null;

addEventListener('beforeunload', (event) => running && event.preventDefault());

export function backupScreen() {
  if (!session.writable.includes('syncbackup')) {
    const off = () => settingNotice('Backups are off.', 'syncbackup', 'changes', 'A backup contains all values, so secure the endpoint first.');
    return { title: TITLE, readings: () => [], view: () => [heading(TITLE), off()] };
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
        card('Recorded backups', history(value.history)),
        value.last?.problem && card('Last attempt of this node', facts(value.last)),
      ]),
    ],
  };
}

function history(backups) {
  if (!backups) return notice('warn', 'The store has not answered.');
  if (backups.length === 0) return notice('warn', 'No backup is recorded.');
  return [
    h('p.hint', {}, 'A record says that a node has written the whole file. It does not say that the file has arrived, or still exists.'),
    table([
      { title: 'Finished', role: 'name', cell: ({ finished }) => time(finished) },
      { title: 'Application', cell: ({ origin }) => origin.application },
      { title: 'Store', cell: ({ origin }) => show('store', origin.store) },
      { title: 'Topics', cell: ({ topics }) => show('topics', topics) },
      { title: 'Entries', cell: ({ entries }) => show('entries', entries) },
      { title: 'Size', cell: ({ fileBytes }) => show('bytes', fileBytes) },
    ], backups.slice(0, MAX_RECORDS), ({ id }) => id),
  ];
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
    announce('good', 'The backup is complete.', `Its checksums are right. The browser now saves ${name}, which has ${bytes(file.size)}.`);
  } catch (failure) {
    if (signal.aborted) announce('idle', 'The backup was cancelled.', 'No file was saved.');
    else announce('bad', 'The backup failed.', sentence(failure.message), ' No file was saved.');
  }
  running = null;
  dispatchEvent(new Event('changed'));
}

async function receive(response) {
  const check = new BackupCheck();
  const counter = new TransformStream({
    transform(chunk, controller) {
      running.bytes += chunk.byteLength;
      check.add(chunk);
      controller.enqueue(chunk);
    },
  });
  const file = await new Response(response.body.pipeThrough(counter)).blob().catch(() => {
    throw new Error('The transfer broke off, or the browser has no room for the file.');
  });
  if (!check.isWhole) throw new Error(`The ${bytes(file.size)} that arrived are not a whole backup. A proxy may have cut or changed the response.`);
  return file;
}

function save(file, name) {
  const url = URL.createObjectURL(file);
  Object.assign(document.createElement('a'), { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), KEEP_FILE_MILLIS);
}
