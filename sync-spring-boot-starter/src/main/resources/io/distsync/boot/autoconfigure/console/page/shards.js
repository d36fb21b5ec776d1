// Draws shards by owner. Each owner is one path, so that even 10,000 shards need only a few elements.

import { h, redraw } from './dom.js';
import { count, number } from './format.js';
import { verbatim } from './values.js';
import { card, field } from './widgets.js';

const UNOWNED = -1;
const GOLDEN_ANGLE = 137.5;
const MAX_CELL_PIXELS = 36;

/** The shard whose owner the picture names and emphasizes. */
let chosen = null;

/** The hues avoid red, which marks the shards without an owner. */
function colorOf(index) {
  return index === UNOWNED ? 'var(--bad)' : `oklch(${[62, 76, 50][index % 3]}% 0.12 ${70 + ((190 + index * GOLDEN_ANGLE) % 260)})`;
}

/** Returns each member's share of a group, for a row of the list. */
export function shardBar({ members = [], unowned = 0 }) {
  const part = (name, shards, index) => shards > 0
    && h('span', { title: `${name}: ${shards}`, style: { 'flex-grow': shards, background: colorOf(index) } });
  return [
    h('div.shares', { 'aria-hidden': 'true' }, members.map(({ id, shards }, index) => part(id, shards, index)), part('No owner', unowned, UNOWNED)),
    count(members.length, 'member'),
  ];
}

const outlinesOfOwners = new WeakMap();

function outlines(owners, columns) {
  if (outlinesOfOwners.get(owners)?.columns !== columns) {
    const paths = new Map();
    owners.forEach((owner, shard) => paths.set(owner, (paths.get(owner) ?? '') + cell(shard, columns)));
    outlinesOfOwners.set(owners, { columns, paths });
  }
  return outlinesOfOwners.get(owners).paths;
}

function cell(shard, columns) {
  return `M${(shard % columns) * 10} ${Math.floor(shard / columns) * 10}h9v9h-9z`;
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
  const owner = chosen === null ? undefined : owners[chosen];
  const nameOf = (index) => (index === UNOWNED ? 'No owner' : verbatim(members[index]?.id ?? 'Another member'));
  const onpointermove = ({ currentTarget, clientX, clientY }) => {
    const { left, top, width } = currentTarget.getBoundingClientRect();
    const size = width / columns;
    choose(Math.floor((clientY - top) / size) * columns + Math.floor((clientX - left) / size));
  };
  const legend = (index, shards) => h('li', { key: index },
    h('span.swatch', { style: { background: colorOf(index) } }), nameOf(index), h('span.hint', {}, number(shards)));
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
    [...outlines(owners, columns)].map(([index, d]) =>
      h('path', { key: index, d, fill: colorOf(index), opacity: owner === undefined || owner === index ? 1 : 0.25 })),
    owner !== undefined && h('path.chosen', { d: cell(chosen, columns) })),
    h('ul.legend', {}, unowned > 0 && legend(UNOWNED, unowned), members.map(({ shards }, index) => legend(index, shards))),
    h('div.lookup', {},
      field('Find the owner of shard', h('input', {
        type: 'number', min: 0, max: owners.length - 1, oninput: ({ target }) => choose(target.value === '' ? null : Number(target.value)),
      })),
      h('output', {}, owner !== undefined && [`Shard ${chosen}: `, nameOf(owner)])));
}
