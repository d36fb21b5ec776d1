// The resources of one kind.

import { h } from './dom.js';
import { label } from './format.js';
import { kindOf } from './kinds.js';
import { resourcesOf } from './paging.js';
import { href } from './route.js';
import { show } from './values.js';
import { card, empty, filterBox, heading, pager, prose, sentence, table, whenRead } from './widgets.js';

const STEP = { items: 50, requests: 8 };
const MAX_GENERIC_COLUMNS = 6;

export function listScreen(route) {
  const { title, about } = kindOf(route.kind);
  const listing = resourcesOf(route.kind, route.filter, STEP);
  return {
    title,
    readings: () => [listing],
    view: () => [
      heading(title, about, filterBox(route, 'Filter by name')),
      whenRead(listing, ({ items, next }) => card('',
        items.length > 0 ? resourceTable(route.kind, items) : next === null && nothing(route.filter),
        pager(listing))),
    ],
  };
}

function nothing(filter) {
  return empty(filter ? `No name contains “${filter}”. The filter distinguishes upper and lower case.` : 'There are none at the moment.');
}

function linkTo(kind, resource) {
  return h('a.name', { href: href({ kind, id: resource.id }), title: resource.name }, resource.name || '(empty name)');
}

export function resourceTable(kind, resources) {
  const { columns = plainKeys(resources), cells } = kindOf(kind);
  const cellOf = (key, details) => (Object.hasOwn(cells, key) ? cells[key](details) : show(key, details[key]));
  return table([
    {
      title: 'Name',
      role: 'name',
      cell: (resource) => [linkTo(kind, resource), resource.problems.map((text) => h('p.problem', {}, prose(sentence(text))))],
    },
    ...columns.map((key) => ({ title: label(key), cell: ({ details }) => cellOf(key, details) })),
  ], resources, (resource) => resource.id);
}

function plainKeys(resources) {
  const keys = resources.flatMap(({ details }) => Object.keys(details).filter((key) => typeof details[key] !== 'object'));
  return [...new Set(keys)].slice(0, MAX_GENERIC_COLUMNS);
}
