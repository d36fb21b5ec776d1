// The live configuration of one profile: its values, the operator's unsaved changes, and its history.

import { get, isExposed, mayOnlyRead, session } from './api.js';
import { draftOf, MASK } from './config-draft.js';
import { review } from './config-review.js';
import { h, redraw } from './dom.js';
import { count, label, withLineEndsOf } from './format.js';
import { Reading } from './live.js';
import { go, href } from './route.js';
import { facts, show, time, verbatim } from './values.js';
import {
  button, card, empty, endpointOffNotice, field, filterBox, heading, hiddenValuesNotice, notice, pill, readOnlyNotice, sentence,
  settingNotice, table, whenRead,
} from './widgets.js';

const TITLE = 'Configuration';

export function configScreen(route) {
  if (!isExposed('syncconfig')) {
    return { title: TITLE, readings: () => [], view: () => [heading(TITLE), endpointOffNotice('syncconfig')] };
  }
  const profile = route.profile ?? 'default';
  const node = new Reading(() => get(['syncconfig']));
  const stored = new Reading(async () => {
    const current = await get(['syncconfig', profile]);
    // The history is expensive to read, and changes only with the document.
    if (stored.value?.current.version === current.version && stored.value.current.time === current.time) return stored.value;
    const { versions } = await get(['syncconfig', profile, 'history']);
    const shown = route.version ? await get(['syncconfig', profile], { version: route.version }) : current;
    return { current, shown, versions };
  });
  return {
    title: TITLE,
    readings: () => [stored, node],
    view: () => [
      heading(TITLE, node.value && `The stored properties of the application ${node.value.application}.`, profiles(profile, node.value)),
      nodeProblems(node.value ?? {}),
      whenRead(stored, (value) => [
        notices(value),
        documentCard(route, value),
        card('History', history(value)),
      ]),
    ],
  };
}

const changesAreOn = () => session.writable.includes('syncconfig');
const isWritable = (profile) => changesAreOn() && !mayOnlyRead(['syncconfig', profile]);

function profiles(selected, node) {
  const onsubmit = (event) => {
    event.preventDefault();
    go(href({ page: 'config', profile: event.target.elements.profile.value.trim() }));
  };
  return [
    h('nav.tabs', { 'aria-label': 'Profiles' }, [...new Set([...Object.keys(node?.versions ?? {}), selected])].map((profile) =>
      h('a', { key: profile, href: href({ page: 'config', profile }), 'aria-current': profile === selected && 'page' }, profile))),
    h('form', { onsubmit }, h('input', { name: 'profile', size: 12, required: true, 'aria-label': 'Other profile', placeholder: 'Other profile' })),
  ];
}

function nodeProblems({ problems, rejectedVersions, versions, lostVersions, ignoredKeys, restartRequired }) {
  return [
    problems && notice('bad', 'This node has rejected the stored values.', problems.map(sentence).join(' '), facts({ versions, rejectedVersions })),
    lostVersions && notice('bad', 'The store has lost versions that this node has seen.', facts({ lostVersions })),
    restartRequired && notice('warn', 'This node needs a restart for:', restartRequired.join('; ')),
    ignoredKeys && notice('warn', 'This node ignores stored keys.', ignoredKeys.join(', ')),
  ];
}

function notices({ current, shown }) {
  return [
    changesAreOn() && !isWritable(current.profile) && readOnlyNotice(),
    !changesAreOn() && settingNotice('Changes are off.', 'syncconfig', 'changes', 'Secure the endpoint first.'),
    Object.keys(shown.values).length > 0 && session.missing.syncconfig.values.length > 0
      && hiddenValuesNotice('syncconfig', 'Secrets stay masked.'),
    shown.version !== current.version && notice('warn', `This is the earlier version ${shown.version}.`,
      h('a', { href: href({ page: 'config', profile: current.profile }) }, `Open the current version ${current.version}`)),
  ];
}

function documentCard(route, { current, shown }) {
  const draft = isWritable(current.profile) && shown.version === current.version ? draftOf(current) : null;
  const keys = [...new Set([...Object.keys(shown.values), ...(draft?.keys() ?? [])])];
  const matching = keys.filter((key) => key.includes(route.filter ?? ''));
  return card('Properties',
    h('div.toolbar', {}, h('p.hint', { id: 'config-version' }, `Version ${shown.version}`), filterBox(route, 'Filter by key')),
    matching.length === 0
      ? empty(keys.length === 0 ? 'The store has no properties for this profile.' : 'No key contains this text.')
      : table([
        { title: 'Key', role: 'name', cell: (key) => [verbatim(key), ' ', draft?.stateOf(key) && pill('warn', label(draft.stateOf(key)))] },
        { title: 'Value', role: 'wide', cell: (key) => valueCell(key, shown.values[key], draft) },
        { title: 'Actions', role: 'actions', cell: (key) => draft && rowActions(key, draft) },
      ], matching, (key) => key),
    draft && [addForm(draft), draftBar(draft, current)]);
}

function valueCell(key, value, draft) {
  if (!draft?.isEditing(key)) return h(draft?.stateOf(key) ? 'del' : 'span', {}, value === '' ? h('span.hint', {}, 'empty') : verbatim(value));
  const text = draft.textOf(key);
  return h('textarea', {
    'aria-label': `Value of ${key}`, rows: Math.min(8, text.split('\n').length), value: text, spellcheck: 'false',
    placeholder: value === MASK && 'Hidden. Type to replace it.',
    oninput: ({ target }) => {
      draft.set(key, withLineEndsOf(value, target.value));
      redraw();
    },
  });
}

function rowActions(key, draft) {
  const action = (text, change) => h('button', {
    type: 'button',
    'aria-label': `${text} ${key}`,
    onclick: ({ target }) => {
      const row = target.closest('tr');
      change();
      redraw();
      row.querySelector('textarea, button')?.focus();
    },
  }, text);
  return draft.has(key)
    ? action('Undo', () => draft.undo(key))
    : [action('Edit', () => draft.edit(key)), action('Remove', () => draft.remove(key))];
}

function addForm(draft) {
  const onsubmit = (event) => {
    event.preventDefault();
    const { key, text } = event.target.elements;
    draft.set(key.value.trim(), text.value);
    event.target.reset();
    key.focus();
    redraw();
  };
  const asTyped = { autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false' };
  return h('form.add', { onsubmit },
    field('New key', h('input', { name: 'key', required: true, ...asTyped })),
    field('Value', h('textarea', { name: 'text', rows: 1, ...asTyped })), // An input would join the lines of a pasted value.
    h('button', { type: 'submit' }, 'Add'));
}

function draftBar(draft, current) {
  const changes = draft.keys().filter((key) => draft.stateOf(key));
  if (changes.length === 0) return null;
  const andRedraw = (change) => () => {
    change();
    redraw();
  };
  const isBehind = draft.version !== current.version;
  return h('div.draft', {},
    h('p', {}, h('strong', {}, `${count(changes.length, 'unsaved change')}.`),
      isBehind && ` You started from version ${draft.version}, and the store now has version ${current.version}.`),
    h('div.controls', {},
      button('Discard', andRedraw(() => draft.clear())),
      isBehind
        ? button(`Continue from version ${current.version}`, andRedraw(() => draft.rebase()))
        : h('button.primary', {
          type: 'button', onclick: () => review('Change the configuration', current.profile, draft.request(), () => draft.clear()),
        }, 'Review changes')));
}

function history({ current, versions }) {
  if (versions.length === 0) return empty('This profile has never been written.');
  const { profile } = current;
  const rollBack = (version) => button('Roll back to this', () =>
    review(`Roll back to version ${version}`, profile, { expectedVersion: current.version, rollBackTo: version }),
  { 'aria-label': `Roll back to version ${version}` });
  return table([
    { title: 'Version', role: 'name', cell: ({ version }) => h('a', { href: href({ page: 'config', profile, version }) }, `Version ${version}`) },
    { title: 'Time', cell: (row) => row.time && time(row.time) },
    { title: 'Author', cell: (row) => row.author },
    { title: 'Reason', cell: (row) => row.reason },
    { title: 'Changed keys', cell: (row) => show('key', row.changedKeys) },
    { title: 'Actions', role: 'actions', cell: ({ version }) => (version === current.version ? pill('good', 'Current') : isWritable(profile) && rollBack(version)) },
  ], versions, (row) => row.version);
}
