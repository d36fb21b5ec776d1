// Reads lists in pages. A page may be short or empty although more pages follow, and a later page may repeat an item.

import { get } from './api.js';
import { redraw } from './dom.js';
import { Reading } from './live.js';

/** The first pages of a list. The value has the `pages`, their distinct `items`, and the cursor `next` unless the list has ended. */
class Listing extends Reading {
  isExtending = false;

  #source;
  #step;
  #goal;
  #queue = Promise.resolve();

  /**
   * The source has the functions `page(cursor, limit)`, `items(page)`, `next(page)` and `id(item)`. A step ends when it has found
   * `step.items` items or has sent `step.requests` requests.
   */
  constructor(source, step) {
    super(() => this.#inTurn(() => this.#continue([], this.#goal)));
    this.#source = source;
    this.#step = step;
    this.#goal = step;
  }

  /** Continues at the cursor for one step. Later refreshes cover the longer list. */
  async extend() {
    if (this.isExtending) return;
    this.isExtending = true;
    redraw();
    await this.#inTurn(async () => {
      const { pages, items } = this.value;
      this.#goal = { items: items.length + this.#step.items, requests: pages.length + this.#step.requests };
      this.value = await this.#continue(pages, this.#goal);
    }).catch((failure) => { this.failure = failure; });
    this.isExtending = false;
    redraw();
  }

  #inTurn(work) {
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => {});
    return result;
  }

  async #continue(known, goal) {
    const source = this.#source;
    const pages = [];
    const items = new Map();
    let next;
    const add = (page) => {
      pages.push(page);
      source.items(page).forEach((item) => items.set(source.id(item), item));
      next = source.next(page) ?? null;
    };
    known.forEach(add);
    while (next !== null && items.size < goal.items && pages.length < goal.requests) {
      add(await source.page(next, this.#step.items));
    }
    this.requests = pages.length;
    return { pages, items: [...items.values()], next };
  }
}

/** Lists the resources of a kind whose names contain the filter. */
export function resourcesOf(kind, filter, step) {
  return new Listing({
    page: (cursor, limit) => get(['syncadmin', kind], { filter, cursor, limit }),
    items: (page) => page.resources,
    next: (page) => page.next,
    id: (resource) => resource.id,
  }, step);
}

export function idOfPart(part) {
  return part?.key ?? part?.id ?? part?.token ?? part?.topic;
}

/**
 * Lists the parts of one resource, such as the entries of a topic. Each page is the resource, or null if it does not exist. An item
 * has a `part` and the name of its `list`. The changes of a topic are no parts: every page repeats them. `start` is the
 * cursor of the first page.
 */
export function partsOf(kind, id, filter, step, start) {
  const absentAsNull = (failure) => {
    if (failure.status !== 404) throw failure;
    return null;
  };
  return new Listing({
    page: (cursor = start, limit) => get(['syncadmin', kind], { id, filter, cursor, limit }).catch(absentAsNull),
    items: (resource) => Object.entries(resource?.details ?? {})
      .filter(([list, parts]) => list !== 'changes' && Array.isArray(parts))
      .flatMap(([list, parts]) => parts.filter((part) => typeof part === 'object').map((part) => ({ list, part }))),
    next: (resource) => resource?.details.next,
    id: ({ list, part }) => `${list} ${idOfPart(part) ?? JSON.stringify(part)}`,
  }, step);
}
