// Draws the holders of a lock or semaphore, and the waiters behind them in their order.

import { h } from './dom.js';
import { count, duration, now, number } from './format.js';
import { verbatim } from './values.js';
import { card } from './widgets.js';

const MAX_DRAWN = 8;

export function queue(title, holders = [], waiters = [], waiterCount = waiters.length) {
  const drawn = waiters.slice(0, MAX_DRAWN);
  const more = (hidden) => hidden > 0 && h('li.more', {}, `${number(hidden)} more`);
  return card('Queue', h('div.queue', {},
    h('ul', { 'aria-label': title },
      holders.length === 0 && h('li.more', {}, 'No holder'),
      holders.slice(0, MAX_DRAWN).map((holder) => place('li.holder', 'Holds', holder)),
      more(holders.length - MAX_DRAWN)),
    h('ol', { 'aria-label': 'Waiters' },
      waiterCount === 0 && h('li.more', {}, 'Nobody waits'),
      drawn.map((waiter, index) => place('li.waiter', `${index + 1}. Waits`, waiter)),
      more(waiterCount - drawn.length))));
}

function place(selector, verb, { key, owner, since, permits }) {
  const age = since ? ` for ${duration(Math.max(1_000, now() - new Date(since)))}` : '';
  return h(selector, { key }, h('small', {}, verb + age), verbatim(owner ?? key), permits > 1 && h('small', {}, count(permits, 'permit')));
}
