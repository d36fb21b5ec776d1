// Shows the details of any resource. The form of a value and the ending of its key decide, so unknown keys need no code.

import { h } from './dom.js';
import { bytes, clockTime, duration, label, number, relativeTime, shorten } from './format.js';
import { indent, syntaxError } from './json.js';
import { pill, prose } from './widgets.js';

const INSTANT = /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?Z$/;
const STATUS_KEY = /^(state|status|role|level|feed)$|outcome$/i;
const VERBATIM_KEY = /^(key|id|name|owner|node|host|address|target|expected|token|version|head|schedule|resource|store|type|release)$|[eE]xcerpt$/;
const MAX_INLINE_LENGTH = 100;

const LEVELS = [
  ['good', /^(up|succeeded|applied|completed|current|running|leader|live|healthy|caught.up)$/i],
  ['bad', /^(down|failed|lost|unreachable|timed.out|stuck|stalled)$/i],
  ['warn', /^(degraded|unknown|paused|stopped|orphaned|not.applied|out.of.service|retrying|interrupted|cancelled|lagging|stale|missing|missed|differs)$/i],
];

export function levelOf(status) {
  return LEVELS.find(([, pattern]) => pattern.test(status))?.[0] ?? 'idle';
}

export function isRecord(value) {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function verbatim(text) {
  return h('span.verbatim', {}, text);
}

export function time(instant) {
  return h('time', { datetime: instant, title: instant }, relativeTime(instant), ' ', h('small', {}, clockTime(instant)));
}

/** Shows a stored value. A long one opens on demand. */
function stored(text) {
  if (text.length <= MAX_INLINE_LENGTH) return verbatim(text);
  return h('details', {},
    h('summary', {}, verbatim(shorten(text, MAX_INLINE_LENGTH))),
    h('pre', { tabindex: 0 }, syntaxError(text) ? text : indent(text)));
}

export function show(key, value) {
  if (value === null || value === undefined) return null;
  if (Array.isArray(value)) return h('ul.plain', {}, value.map((item) => h('li', {}, show(key, item))));
  if (isRecord(value)) return Object.keys(value).length > 0 && facts(value, (name) => name);
  if (typeof value === 'boolean') return value ? 'Yes' : 'No';
  if (typeof value === 'number') {
    if (key.endsWith('Millis')) return duration(value);
    return /bytes$/i.test(key) ? h('span.amount', {}, bytes(value)) : number(value);
  }
  if (/^(value|(initial|saved|stored|newer)Value)$/.test(key)) return stored(value);
  if (key === 'expected' && INSTANT.test(value)) return time(value); // The version of a loss is its time.
  if (VERBATIM_KEY.test(key)) return value && verbatim(value);
  if (STATUS_KEY.test(key)) return pill(levelOf(value), label(value));
  return INSTANT.test(value) ? time(value) : prose(value);
}

/** Shows the entries of an object. The keys of a nested object may be names from users, so those keep their text. */
export function facts(record, labelOf = label) {
  const isShown = ([, value]) => (value ?? '') !== '' && !(typeof value === 'object' && Object.keys(value).length === 0);
  return h('dl.facts', {}, Object.entries(record).filter(isShown).map(([key, value]) =>
    h('div', { key }, h('dt', {}, labelOf(key)), h('dd', {}, show(key, value)))));
}
