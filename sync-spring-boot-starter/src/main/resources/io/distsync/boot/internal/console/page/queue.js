// Draws the holders of a lock, semaphore or leadership, and the waiters behind them in their order.

import { h } from './dom.js';
import { count, duration, now, number } from './format.js';
import { verbatim } from './values.js';
import { card } from './widgets.js';

const MAX_DRAWN = 4;

export function queue(verb, { holders = [], holderCount = holders.length, waiters = [], waiterCount = waiters.length }) {
  const drawn = waiters.slice(0, MAX_DRAWN);
  const more = (hidden) => hidden > 0 && h('li.more', {}, `${number(hidden)} more`);
  return card('Queue', h('div.queue', {},
    h('ul', { 'aria-label': 'Holders' },
      holders.length === 0 && h('li.more', {}, 'No holder'),
      holders.slice(0, MAX_DRAWN).map((holder) => place('li.holder', verb, holder)),
      more(holderCount - MAX_DRAWN)),
    h('ol', { 'aria-label': 'Waiters' },
      waiterCount === 0 && h('li.more', {}, 'Nobody is waiting'),
      drawn.map((waiter, index) => place('li.waiter', `${index + 1}. Waiting`, waiter)),
      more(waiterCount - drawn.length))));
}

function place(selector, verb, { key, token, owner, since, permits }) {
  const age = since ? ` for ${duration(Math.max(1_000, now() - new Date(since)))}` : '';
  return h(selector, { key: key ?? token }, h('small', {}, verb + age), verbatim(owner ?? key), permits > 1 && h('small', {}, count(permits, 'permit')));
}
