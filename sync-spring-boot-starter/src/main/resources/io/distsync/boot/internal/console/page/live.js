// Keeps data current by polling, and remembers how old the data is.

import { redraw } from './dom.js';

const MIN_PAUSE_MILLIS = 3_000;
const PAUSE_PER_REQUEST_MILLIS = 1_000;
const PAUSE_PER_BUSY_MILLI = 3;
const MAX_BUSY_PAUSE_PER_READING_MILLIS = 5_000;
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
 *
 * An outage must not delay the round that shows its end. The duration of a failed read therefore does not count, and that of a
 * blocked one only up to a limit. A round in which failures begin or end, and some remain, is repeated after the shortest pause.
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
    const failures = () => this.readings.map(({ failure }) => Boolean(failure));
    const failuresBefore = String(failures());
    let requests = 0;
    let busyPause = 0;
    for (const reading of this.readings) {
      if (this.#isStopped || document.hidden) return 0;
      const readStart = Date.now();
      await reading.refresh();
      requests += reading.requests;
      if (!reading.failure) busyPause += Math.min(MAX_BUSY_PAUSE_PER_READING_MILLIS, (Date.now() - readStart) * PAUSE_PER_BUSY_MILLI);
      if (!this.isLate) this.#due = Date.now();
      redraw();
    }
    this.time = start;
    if (failures().includes(true) && String(failures()) !== failuresBefore) return MIN_PAUSE_MILLIS;
    return Math.max(MIN_PAUSE_MILLIS, requests * PAUSE_PER_REQUEST_MILLIS, busyPause);
  }

  stop() {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }
}
