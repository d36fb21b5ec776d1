// Draws shards by owner. Each owner is one path, so that even 10,000 shards need only a few elements.

import { h, redraw } from './dom.js';
import { count, number } from './format.js';
import { verbatim } from './values.js';
import { card, field } from './widgets.js';

const UNOWNED = -1;
const MAX_IN_ORDER = 256;
const MAX_CELL_PIXELS = 36;

/** The shard whose owner the picture names and emphasizes. */
let chosen = null;

/** Red is reserved for the shards without an owner. */
const COLORS = ['#4c78e0', '#e2a93b', '#2fa88a', '#a46fd6', '#62c2e6', '#8a6a4a', '#9cc356', '#6b7a90'];

function colorOf(index) {
  return index === UNOWNED ? 'var(--bad)' : COLORS[index % COLORS.length];
}

/** Returns each member's share of a group, for a row of the list. */
export function shardBar({ members = [], memberCount = members.length, shardCount, unowned = 0 }) {
  const ofOthers = members.reduce((rest, { shards }) => rest - shards, shardCount - unowned);
  const part = (name, shards, index) => shards > 0
    && h('span', { title: `${name}: ${shards}`, style: { 'flex-grow': shards, background: colorOf(index) } });
  return [
    h('div.shares', { 'aria-hidden': 'true' },
      members.map(({ id, shards }, index) => part(id, shards, index)),
      part('Other members', ofOthers, members.length),
      part('No owner', unowned, UNOWNED)),
    count(memberCount, 'member'),
  ];
}

const layouts = new WeakMap();

/** Returns the shards in the order of their cells, and the outline of each owner. Many small cells in mixed colours would be noise. */
function layoutOf(owners, columns) {
  if (layouts.get(owners)?.columns !== columns) {
    const shards = [...owners.keys()];
    if (owners.length > MAX_IN_ORDER) shards.sort((one, other) => owners[one] - owners[other]);
    const paths = new Map();
    shards.forEach((shard, position) => paths.set(owners[shard], (paths.get(owners[shard]) ?? '') + cell(position, columns)));
    layouts.set(owners, { columns, shards, paths });
  }
  return layouts.get(owners);
}

function cell(position, columns) {
  return `M${(position % columns) * 10} ${Math.floor(position / columns) * 10}h9v9h-9z`;
}

function choose(shard) {
  if (shard === chosen) return;
  chosen = shard;
  redraw();
}

export function shardMap({ details: { owners = [], members = [], unowned = 0 } }) {
  if (owners.length === 0) return null;
  const aspect = innerWidth < 700 ? 1 : 4;
  const columns = Math.min(owners.length, Math.max(8 * aspect, Math.ceil(Math.sqrt(owners.length * aspect) / 10) * 10));
  const { shards, paths } = layoutOf(owners, columns);
  const owner = chosen === null ? undefined : owners[chosen];
  const nameOf = (index) => (index === UNOWNED ? 'No owner' : verbatim(members[index]?.id ?? 'Another member'));
  const onpointermove = ({ currentTarget, clientX, clientY }) => {
    const { left, top, width } = currentTarget.getBoundingClientRect();
    const size = width / columns;
    choose(shards[Math.floor((clientY - top) / size) * columns + Math.floor((clientX - left) / size)] ?? null);
  };
  const legend = (index, owned) => h('li', { key: index },
    h('span.swatch', { style: { background: colorOf(index) } }), nameOf(index), h('span.hint', {}, `(${number(owned)})`));
  return card('Shards by owner',
    h('svg.shards', {
      viewBox: `0 0 ${columns * 10} ${Math.ceil(owners.length / columns) * 10}`,
      style: { 'max-width': `${columns * MAX_CELL_PIXELS}px` },
      role: 'img',
      'aria-label': `${count(owners.length, 'shard')}, of which ${unowned} have no owner`,
      onpointermove,
      onpointerdown: onpointermove,
      onpointerleave: ({ pointerType }) => pointerType === 'mouse' && choose(null),
    },
    [...paths].map(([index, d]) =>
      h('path', { key: index, d, fill: colorOf(index), opacity: owner === undefined || owner === index ? 1 : 0.25 })),
    owner !== undefined && h('path.chosen', { d: cell(shards.indexOf(chosen), columns) })),
    h('ul.legend', {}, unowned > 0 && legend(UNOWNED, unowned), members.map((member, index) => legend(index, member.shards))),
    h('div.lookup', {},
      field('Find the owner of shard', h('input', {
        type: 'number', min: 0, max: owners.length - 1, oninput: ({ target }) => choose(target.value === '' ? null : Number(target.value)),
      })),
      h('output', {}, owner !== undefined && [`Shard ${chosen}: `, nameOf(owner)])));
}
