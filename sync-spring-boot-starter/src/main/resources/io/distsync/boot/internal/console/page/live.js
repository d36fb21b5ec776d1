// Keeps data current by polling, and remembers how old the data is.

import { redraw } from './dom.js';

const MIN_PAUSE_MILLIS = 3_000;
const PAUSE_PER_REQUEST_MILLIS = 1_000;
const PAUSE_PER_BUSY_MILLI = 3;
const PATIENCE_MILLIS = 8_000;

/** The last result of a read. After a failure, it keeps the older value beside the failure. */
export class Reading {
  value;
  failure;
  time;
  requests = 1;

  constructor(read) {
    this.read = read;
  }

  async refresh() {
    try {
      Object.assign(this, { value: await this.read(), failure: undefined, time: Date.now() });
    } catch (failure) {
      this.failure = failure;
    }
  }
}

/**
 * Refreshes readings in rounds, one reading at a time. The pause after a round grows with its requests and its duration. A page
 * therefore sends about one request per second at most, and fewer to a slow store. No round runs in a hidden tab.
 */
export class Poller {
  static isPaused = false;

  #readings;
  #timer;
  #isRunning = false;
  #isWanted = false;
  #isStopped = false;
  #due = Date.now();

  /** The start of the last complete round. No value is older, unless its reading has a failure. */
  time;

  constructor(readings) {
    this.#readings = readings;
  }

  get readings() {
    return this.#readings();
  }

  /** Whether a response is long overdue, so that the values may be outdated although no read has failed yet. */
  get isLate() {
    return this.time !== undefined && Date.now() > this.#due + PATIENCE_MILLIS;
  }

  /** Starts a round now, or after the running one. */
  async refresh() {
    this.#isWanted = true;
    if (this.#isRunning || this.#isStopped || document.hidden) return;
    clearTimeout(this.#timer);
    this.#isRunning = true;
    this.#isWanted = false;
    const pause = await this.#round();
    this.#isRunning = false;
    this.#due = Date.now() + pause;
    this.#timer = setTimeout(() => Poller.isPaused || this.refresh(), pause);
    redraw();
    if (this.#isWanted) this.refresh();
  }

  async #round() {
    const start = Date.now();
    let requests = 0;
    for (const reading of this.readings) {
      if (this.#isStopped || document.hidden) return 0;
      await reading.refresh();
      requests += reading.requests;
      if (!this.isLate) this.#due = Date.now();
      redraw();
    }
    this.time = start;
    return Math.max(MIN_PAUSE_MILLIS, requests * PAUSE_PER_REQUEST_MILLIS, (Date.now() - start) * PAUSE_PER_BUSY_MILLI);
  }

  stop() {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }
}
