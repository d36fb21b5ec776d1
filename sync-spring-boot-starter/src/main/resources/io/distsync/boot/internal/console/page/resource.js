// One resource: its problems, picture, facts, parts and actions.

import { actionButton, isForced } from './actions.js';
import { mayOnlyRead } from './api.js';
import { h } from './dom.js';
import { label, number } from './format.js';
import { kindOf } from './kinds.js';
import { status } from './node.js';
import { idOfPart, partsOf } from './paging.js';
import { href } from './route.js';
import { facts, isRecord, show } from './values.js';
import {
  actionsOffNotice, card, empty, filterBox, heading, hiddenValuesNotice, notice, pager, readOnlyNotice, sentence, table, whenRead,
} from './widgets.js';

const STEP = { items: 50, requests: 8 };

export function resourceScreen(route) {
  const listing = partsOf(route.kind, route.id, route.filter, STEP, route.changes);
  const { title } = kindOf(route.kind);
  return {
    title: `${route.id} · ${title}`,
    readings: () => [listing],
    view: () => [
      h('a.back', { href: href({ kind: route.kind }) }, `← ${title}`),
      whenRead(listing, ({ pages }) => (pages.includes(null) ? absent(route) : present(route, listing))),
    ],
  };
}

function absent({ id }) {
  return [heading(id), card('', empty('This resource does not exist at the moment. It appears here if it returns.'))];
}

/** Joins the pages. Like an item, an offer comes from the last page that has it, so that both describe the same version. */
function merge({ pages, items }) {
  const [first] = pages;
  const offers = new Map(pages.flatMap((page) => page.actions).map((offer) => [`${offer.name} ${offer.target}`, offer]));
  const { next, ...details } = first.details;
  if (pages.length > 1) {
    new Set(items.map(({ list }) => list)).forEach((name) => {
      details[name] = items.filter(({ list }) => list === name).map(({ part }) => part);
    });
  }
  return {
    ...first,
    details,
    problems: [...new Set(pages.flatMap((page) => page.problems))],
    actions: [...offers.values()],
  };
}

function present(route, listing) {
  const kind = kindOf(route.kind);
  const resource = merge(listing.value);
  const isRefused = resource.actions.length > 0 && mayOnlyRead(['syncadmin', route.kind]);
  const isImport = route.kind === 'imports' && Boolean(resource.details.items);
  // The first page has the oldest head, and a filter would hide entries that the import writes.
  if (isImport) resource.actions = route.filter ? [] : listing.value.pages[0].actions;
  if (isRefused) resource.actions = [];
  const details = Object.entries(resource.details).filter(([key]) => !kind.drawn.includes(key));
  const isParts = ([key, value]) => key === 'items' || (key === 'changes' && route.kind === 'topics')
    || (Array.isArray(value) && value.some(isRecord));
  const offersByTarget = groupByTarget(resource.actions.filter((offer) => offer.target !== '' || kind.partActions.includes(offer.name)));
  const reversals = route.kind === 'topics' ? resource.actions.filter(({ name }) => name === 'revert') : [];
  const placed = new Set([...reversals, ...resource.actions.filter((offer) => isForced(route.kind, offer))]);
  const buttonsOf = (part) => (offersByTarget.get(idOfPart(part)) ?? []).filter((offer) => !placed.has(offer)).map((offer) => {
    placed.add(offer);
    return actionButton(route.kind, resource, offer, part);
  });
  const parts = details.filter(isParts).map(([key, rows]) => {
    // An import concerns a whole topic, and is offered only beside its saved values.
    if (key === 'items') return entries(route, listing, resource.details, isImport ? () => [] : buttonsOf);
    if (key === 'topics' && route.kind === 'imports') {
      resource.actions.forEach((offer) => placed.add(offer));
      return savedTopics(route, rows);
    }
    if (key === 'changes' && route.kind === 'topics') return log(route, resource, reversals);
    return partCard(key, Object.hasOwn(kind.rows, key) ? rows.map(kind.rows[key]) : rows, resource.details, buttonsOf);
  });
  const isLong = !resource.details.items && Boolean(route.filter || listing.value.pages[0].details.next);
  return [
    heading(resource.name, null, resource.actions.filter((offer) => !placed.has(offer)).map((offer) => actionButton(route.kind, resource, offer))),
    resource.problems.map((text) => notice('bad', sentence(text))),
    isRefused && readOnlyNotice(),
    isImport && route.filter && notice('idle', 'An import writes the whole topic.', 'Clear the filter to import it.'),
    !route.filter && kind.picture?.(resource, listing.time),
    card('', facts(kind.facts(Object.fromEntries(details.filter((detail) => !isParts(detail)))))),
    isLong && h('div.toolbar', {}, filterBox(route, 'Filter the rows')),
    parts,
    isLong && pager(listing),
    !status.value.actionsAllowed && route.kind !== 'audit' && actionsOffNotice(),
  ];
}

function groupByTarget(offers) {
  const groups = new Map();
  offers.forEach((offer) => groups.set(offer.target, [...groups.get(offer.target) ?? [], offer]));
  return groups;
}

/** The key of a holder is only the target of its actions, and the operator knows a holder by its owner. */
function partTable(rows, buttonsOf, keyOf = (row) => idOfPart(row) ?? row.started ?? '') {
  const keys = [...new Set(rows.flatMap(Object.keys))].filter((key, index, all) => key !== 'key' || !all.includes('owner'));
  const cellOf = (key, row) => (key === 'key' && row.key === '' ? h('span.hint', {}, '(state)') : show(key, row[key]));
  return table([
    ...keys.map((key) => ({ title: label(key), role: key === 'value' && 'wide', cell: (row) => cellOf(key, row) })),
    { title: 'Actions', role: 'actions', cell: buttonsOf },
  ], rows, keyOf);
}

/** A list of parts is bounded, and a count such as `waiterCount` beside it has the total. */
function partCard(key, rows, details, buttonsOf) {
  const total = details[`${key.replace(/s$/, '')}Count`];
  return card(label(key),
    partTable(rows.filter(isRecord), buttonsOf),
    total > rows.length && h('p.pager', {}, `${number(rows.length)} of ${number(total)} are shown.`));
}

function savedTopics({ kind, id }, rows) {
  const linkTo = ({ topic }) => h('a.name', { href: href({ kind, id: `${id}/${topic}` }), title: topic }, topic);
  return card('Topics',
    h('p.hint', {}, 'Open a topic to see its saved values and to import it.'),
    table([
      { title: 'Topic', role: 'name', cell: linkTo },
      ...['entries', 'storedEntries'].map((key) => ({ title: label(key), cell: (row) => number(row[key]) })),
    ], rows, idOfPart));
}

/** Each logged value but the current one can be brought back, over the version of its key that this screen shows. */
function log(route, resource, reversals) {
  const { changes, items, olderChanges } = resource.details;
  const buttonOf = (change) => {
    const shown = (route.changes ? items : changes).find(({ key }) => key === change.key);
    const expected = shown && (route.changes || shown.cause === 'WRITE') ? shown.version : 'absent';
    const offer = reversals.find((each) => each.target === change.key);
    return offer && change.version !== expected && change.bytes !== undefined
      && actionButton('topics', resource, { ...offer, expected }, change);
  };
  const pageLink = (page, text, cursor) => h('a', { key: page, 'data-page': page, href: href({ ...route, changes: cursor }) }, text);
  return card(route.changes ? 'Older changes' : label('changes'),
    changes.length > 0 ? partTable(changes, buttonOf, ({ version }) => version) : empty('This part of the log has no matching change.'),
    h('p.hint', {}, !resource.details.owner && 'The filter by key also applies to the changes. ', !olderChanges && 'The log has no older ones.'),
    h('p.pager', {}, route.changes && pageLink('latest', '← Latest changes'), olderChanges && pageLink('older', 'Older changes →', olderChanges)));
}

function entries(route, listing, { items, owner }, buttonsOf) {
  const hiddenValues = owner
    ? notice('idle', 'This topic belongs to a recipe.', 'Its values are hidden, and only the actions of the recipe change it.')
    : !status.value.valuesShown && hiddenValuesNotice('syncadmin');
  const toolbar = h('div.toolbar', {}, hiddenValues, filterBox(route, 'Filter by key'));
  if (route.changes) {
    return card('Present entries of these changes', toolbar, items.length > 0 ? partTable(items, buttonsOf) : empty('There are none.'));
  }
  return card('Entries',
    toolbar,
    items.length > 0
      ? partTable(items.map(kindOf(route.kind).rows.items ?? ((item) => item)), buttonsOf)
      : listing.value.next === null && empty(route.filter ? 'No key contains this text.' : 'There are no entries.'),
    pager(listing));
}
