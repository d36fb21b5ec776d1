// Formats numbers, durations, times and the keys of details.

const UNITS = [['d', 86_400_000], ['h', 3_600_000], ['min', 60_000], ['s', 1_000]];
const DIGITS = { maximumFractionDigits: 0, maximumSignificantDigits: 4, roundingPriority: 'morePrecision' };
const MAX_IGNORED_SKEW_MILLIS = 5_000;
const LABELS = new Map(Object.entries({
  bytes: 'Size', holderCount: 'Holders', waiterCount: 'Waiters', candidateCount: 'Candidates', instanceCount: 'Instances', upCount: 'Up',
  shardCount: 'Shards', memberCount: 'Members', nodeCount: 'Nodes', runCount: 'Runs', runningCount: 'Running', lagEvents: 'Events behind',
  local: 'On this node', changes: 'Latest changes', expected: 'Expected token or version',
  'out-of-service': 'Take out of service', 'in-service': 'Put into service', create: 'Create an entry', set: 'Set the state',
  missedPeriods: 'Missed due times',
  revert: 'Bring back', storedValue: 'Present value', storedExcerpt: 'Present excerpt', storedEntries: 'Present entries',
}));

let skew = 0;

/** Ages refer to the node's clock if the operator's computer has a wrong one. */
export function setServerTime(date) {
  const difference = Date.parse(date) - Date.now();
  skew = Math.abs(difference) > MAX_IGNORED_SKEW_MILLIS ? difference : 0;
}

export function now() {
  return Date.now() + skew;
}

export function number(value) {
  return typeof value === 'number' ? value.toLocaleString('en', DIGITS) : value;
}

export function count(amount, noun) {
  return `${number(amount)} ${noun}${amount === 1 ? '' : 's'}`;
}

export function bytes(amount) {
  const power = Math.min(4, Math.floor(Math.log10(Math.max(1, amount)) / 3));
  return `${Number((amount / 1000 ** power).toFixed(1))} ${['B', 'kB', 'MB', 'GB', 'TB'][power]}`;
}

/** Returns the two largest units, such as `3 min 20 s`. */
export function duration(millis) {
  const index = UNITS.findIndex(([, size]) => millis >= size);
  if (index < 0) return `${Math.round(millis)} ms`;
  const [[unit, size], [nextUnit, nextSize] = []] = UNITS.slice(index);
  const rest = Math.floor((millis % size) / nextSize);
  return `${Math.floor(millis / size)} ${unit}${rest > 0 && millis < 10 * size ? ` ${rest} ${nextUnit}` : ''}`;
}

export function relativeTime(time) {
  const age = now() - new Date(time);
  if (Math.abs(age) < 1_000) return 'just now';
  return age > 0 ? `${duration(age)} ago` : `in ${duration(-age)}`;
}

/** Returns the time in the operator's zone. The date appears only if it is not today. */
export function clockTime(time) {
  const date = new Date(time);
  const isToday = date.toDateString() === new Date(now()).toDateString();
  return date.toLocaleString('sv', isToday ? { timeStyle: 'medium' } : {}); // Swedish uses the order of ISO 8601.
}

/** Turns `waiterCount` or `step-down` into words. */
export function label(key) {
  if (LABELS.has(key)) return LABELS.get(key);
  const words = key.replace(/Millis$/, '').replace(/([a-z])([A-Z])/g, '$1 $2').replace(/[-_]/g, ' ').toLowerCase();
  return words.charAt(0).toUpperCase() + words.slice(1);
}

/** A text area turns each CRLF into LF. This restores the line ends of a text that had only CRLF. */
export function withLineEndsOf(original = '', edited) {
  return original.includes('\r\n') && !/(?<!\r)\n/.test(original) ? edited.replaceAll('\n', '\r\n') : edited;
}

export function shorten(text, length) {
  return text.length > length ? `${text.slice(0, length)}…` : text;
}
