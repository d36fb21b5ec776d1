// The building blocks of the screens.

import { session } from './api.js';
import { h } from './dom.js';
import { clockTime, count, relativeTime, now } from './format.js';
import { refine } from './route.js';

const FILTER_DELAY_MILLIS = 300;

/** A time among words. One in quotes or inside a word may be a name. */
const INSTANT_IN_TEXT = /(?<=[\s(])(\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d(?:\.\d+)?)?Z)(?=$|[\s.,;:)])/;

/** Passes every second part of a text that a pattern has split through a view. */
const alternate = (parts, view) => parts.map((part, index) => (index % 2 === 0 ? part : view(part)));

/** Shows a text of the server with its times in the operator's zone. */
export function prose(text) {
  return alternate(text.split(INSTANT_IN_TEXT), (instant) => h('time', { datetime: instant, title: instant }, clockTime(instant)));
}

/** A status. The level is `good`, `warn`, `bad` or `idle`. The text carries the meaning, and the colour only supports it. */
export function pill(level, text) {
  return h('span.pill', { 'data-level': level }, text);
}

export function notice(level, title, ...content) {
  return h('div.notice', { key: title, 'data-level': level },
    h('strong', {}, prose(title)), ' ', content.map((part) => (typeof part === 'string' ? prose(part) : part)));
}

/** A notice with the steps that turn on a feature of an endpoint. The feature is `reading`, `changes` or `values`. */
export function settingNotice(title, endpoint, feature, ...more) {
  const steps = session.missing[endpoint][feature].join(' ') || 'The application turns this off.';
  return notice('idle', title, alternate(steps.split('`'), (property) => h('code', {}, property)), ' ', more);
}

export function actionsOffNotice() {
  return settingNotice('Actions are off.', 'syncadmin', 'changes', 'Secure the endpoint first.');
}

export function hiddenValuesNotice(endpoint, ...more) {
  return settingNotice('Values are hidden.', endpoint, 'values', more);
}

export function readOnlyNotice() {
  return notice('idle', 'Your account may only read here.', 'The security rules of the application would refuse a change.');
}

export function endpointOffNotice(endpoint) {
  return settingNotice(`The endpoint ${endpoint} is off.`, endpoint, 'reading');
}

export function heading(title, subtitle, ...controls) {
  return h('div.heading', {},
    h('div', {}, h('h1', {}, title), subtitle && h('p.hint', {}, subtitle)),
    h('div.controls', {}, controls));
}

export function card(title, ...content) {
  return h('section.card', { key: title }, title && h('h2', {}, title), content);
}

export function empty(...content) {
  return h('p.empty', {}, content);
}

export function button(text, onclick, attributes = {}) {
  return h('button', { type: 'button', key: text, onclick, ...attributes }, text);
}

export function field(text, control) {
  return h('label.field', { key: text }, h('span', {}, text), control);
}

/** A table that becomes a list of cards on a phone. A column has a `title` and a `cell(row)`. A column without content is omitted. */
export function table(columns, rows, keyOf) {
  const hasContent = (cell) => [cell].flat(Infinity).some((part) => part || part === 0);
  const filled = columns.map((column) => ({ ...column, cells: rows.map(column.cell) })).filter(({ cells }) => cells.some(hasContent));
  return h('div.table', {}, h('table', {},
    h('thead', {}, h('tr', {}, filled.map(({ title, role }) => h('th', { key: title, scope: 'col', 'data-role': role }, title)))),
    h('tbody', {}, rows.map((row, index) => h('tr', { key: keyOf(row) }, filled.map(({ title, role, cells }) =>
      h('td', { key: title, 'data-label': title, 'data-role': role }, hasContent(cells[index]) && h('div', {}, cells[index]))))))));
}

let filterTimer;

export function filterBox(route, text) {
  const oninput = ({ target }) => {
    clearTimeout(filterTimer);
    filterTimer = setTimeout(() => target.isConnected && refine({ filter: target.value }), FILTER_DELAY_MILLIS);
  };
  return h('input', {
    id: 'filter', type: 'search', 'aria-label': text, placeholder: text, value: route.filter, oninput,
    maxlength: 1024, autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false',
  });
}

/** Says how much of a list has been read, and offers to continue. */
export function pager(listing) {
  const { items, next } = listing.value;
  if (next === null) return items.length > 0 && h('p.pager', {}, `${count(items.length, 'result')}. The list is complete.`);
  return h('p.pager', {}, `${count(items.length, 'result')} so far. The store has not been read to its end. `,
    h('button', { type: 'button', onclick: () => listing.extend() }, listing.isExtending ? 'Reading…' : 'Read more'));
}

export function signIn() {
  return h('a', { href: location.href, target: '_blank' }, 'Sign in again in a new tab');
}

/** Shows a reading: a placeholder before its first value, and its failure above an older value. */
export function whenRead(reading, view) {
  const { value, failure, time } = reading;
  const age = time && `The data below is from ${relativeTime(now() - (Date.now() - time))}.`;
  return [
    failure && failure.status !== 401 && notice('bad', 'Reading failed.', sentence(failure.message), ' ', age),
    value === undefined
      ? !failure && empty('Reading…')
      : h('div.stack', { 'data-stale': Boolean(failure) }, view(value)),
  ];
}

/** The messages of the endpoints are those of exceptions, which have no capital letter and no full stop. */
export function sentence(text) {
  return text.replace(/^[a-z]+ /, (word) => word.charAt(0).toUpperCase() + word.slice(1)).replace(/[^.?!]$/, '$&.');
}
