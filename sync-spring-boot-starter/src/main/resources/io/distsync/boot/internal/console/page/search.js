// Searches the names of all kinds.

import { h } from './dom.js';
import { inDisplayOrder, kindOf } from './kinds.js';
import { resourceTable } from './list.js';
import { status } from './node.js';
import { resourcesOf } from './paging.js';
import { card, empty, heading, pager, whenRead } from './widgets.js';

const STEP = { items: 10, requests: 4 };

export function searchScreen({ filter = '' }) {
  const searches = inDisplayOrder(status.value.kinds).map((kind) => ({ kind, listing: resourcesOf(kind, filter, STEP) }));
  const hasNoMatch = ({ listing: { value, failure } }) => !failure && value?.items.length === 0 && value.next === null;
  const isPending = ({ listing }) => !listing.value && !listing.failure;
  const titles = (some) => some.map(({ kind }) => kindOf(kind).title).join(', ');
  return {
    title: 'Search',
    readings: () => searches.map(({ listing }) => listing),
    view: () => [
      heading('Search', `The names that contain “${filter}”. The search distinguishes upper and lower case.`),
      searches.filter((search) => !hasNoMatch(search) && !isPending(search)).map(({ kind, listing }) =>
        card(kindOf(kind).title, whenRead(listing, ({ items }) => [items.length > 0 && resourceTable(kind, items), pager(listing)]))),
      searches.some(isPending) && h('p.hint', {}, `Still searching: ${titles(searches.filter(isPending))}.`),
      searches.every(hasNoMatch)
        ? card('', empty('No name contains this text.'))
        : searches.some(hasNoMatch) && h('p.hint', {}, `No match: ${titles(searches.filter(hasNoMatch))}.`),
    ],
  };
}
