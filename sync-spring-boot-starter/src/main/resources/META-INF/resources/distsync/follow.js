// Follows a SyncStream of distsync. The file follow.d.ts documents the API. All times are milliseconds.

/** @import { Cause, Listener, Options, Status } from './follow.js' */

const MAX_LAG = 2_000;
const FIRST_RETRY = 1_000;
const LONGEST_RETRY = 10_000;
const DEFAULT_KEEP_ALIVE = 15_000; // Applies until the node announces its own.
const CLOCK_DRIFT = 0.001;

/** @type {typeof import('./follow.js').followState} */
export function followState(url, listener, options) {
  return follow(url, listener, options, /** @type {Parameters<typeof listener>[0]} */ (undefined), (_, message) => {
    if (!('value' in message)) throw new TypeError(`${url} streams a map; use followMap`);
    return message.value;
  });
}

/** @type {typeof import('./follow.js').followMap} */
export function followMap(url, listener, options) {
  return follow(url, listener, options, new Map(), (entries, { reset, changes }) => {
    if (!changes) throw new TypeError(`${url} streams a state; use followState`);
    if (reset) entries.clear();
    for (const { key, present, value } of changes) {
      if (present) entries.set(key, value);
      else entries.delete(key);
    }
    return entries;
  });
}

/**
 * Keeps one connection at a time, and reports to the listener.
 *
 * @template C
 * @template {{ reset: boolean }} M
 * @param {string | URL} url
 * @param {Listener<C, M>} listener
 * @param {Options | undefined} options
 * @param {C} contents
 * @param {(contents: C, message: M) => C} apply
 */
function follow(url, listener, options, contents, apply) {
  const { headers, credentials, pauseAfter = 1_000, parse = JSON.parse } = options ?? {};
  const lifetime = new AbortController();
  let connection = new AbortController();
  let lastStatus = '';
  let lastId = '';
  let contentsSize = 0;
  let failures = 0;
  let timer = 0; // Ends a silent connection, or starts the next one.
  let pauseTimer = 0;

  /** Comes last in each transition, because the listener may call `stop`. */
  function report(/** @type {Status} */ status, /** @type {Cause<M>} */ cause = {}) {
    if (status === lastStatus && !cause.message && !cause.error) return;
    lastStatus = status;
    try {
      listener(contents, status, cause);
    } catch (error) {
      reportError(error);
    }
  }

  function schedule(/** @type {() => void} */ action, /** @type {number} */ delay) {
    clearTimeout(timer);
    timer = setTimeout(action, delay);
  }

  function expectKeepAlive(/** @type {number} */ interval) {
    schedule(() => retry('OFFLINE', new Error(`${url} is silent`)), 2 * interval + MAX_LAG);
  }

  function disconnect() {
    clearTimeout(timer);
    connection.abort();
  }

  function retry(/** @type {Status} */ status, /** @type {unknown} */ error = undefined) {
    disconnect();
    const delay = status === 'FAILED' ? LONGEST_RETRY : Math.min(LONGEST_RETRY, FIRST_RETRY * 2 ** failures++);
    schedule(connect, delay * (0.5 + Math.random()));
    report(status, { error });
  }

  /** The page keeps the status of a stream that has reached its maximum age, until the next stream reports one. */
  async function connect(/** @type {EventParser | undefined} */ expired = undefined) {
    disconnect();
    connection = new AbortController();
    const { signal } = connection;
    expectKeepAlive(expired?.keepAlive ?? DEFAULT_KEEP_ALIVE);
    try {
      const response = await request(signal);
      signal.throwIfAborted();
      const type = response.headers.get('Content-Type');
      if (response.type === 'opaqueredirect' || response.status === 401 || response.status === 403) {
        stop();
        report('DENIED', { error: new Error(`${url} answered with ${response.status || 'a redirect'}`) });
      } else if (response.ok && response.body && type?.startsWith('text/event-stream')) {
        await receive(response.body, new EventParser(expired?.status), signal);
      } else {
        throw new Error(`${url} answered with ${response.status} and the content type ${type}`);
      }
    } catch (error) {
      if (!signal.aborted) retry('OFFLINE', error);
    }
  }

  /** Asks for new contents instead of the remaining commits. */
  function reload() {
    lastId = '';
    connect();
  }

  async function request(/** @type {AbortSignal} */ signal) {
    const all = new Headers(typeof headers === 'function' ? await headers() : headers);
    all.set('Accept', 'text/event-stream, */*;q=0.1'); // An exception handler may write a refusal as JSON.
    if (lastId) all.set('Last-Event-ID', lastId);
    return fetch(url, { headers: all, credentials, signal, cache: 'no-store', redirect: 'manual' });
  }

  /**
   * @param {ReadableStream} body
   * @param {EventParser} parser
   * @param {AbortSignal} signal
   */
  async function receive(body, parser, signal) {
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    let backlog = null; // The commits that have arrived since the page fell behind.
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      for (const { event, data, id } of parser.parse(chunk.value)) {
        signal.throwIfAborted();
        lastId = id ?? lastId;
        if (parser.status === 'FAILED') return retry('FAILED');
        if (parser.status !== 'RESYNCING') failures = 0;
        const message = data && !event ? accept(data) : undefined;
        signal.throwIfAborted();
        if (message?.reset || parser.status !== 'RESYNCING') {
          backlog = null;
        } else if (message) {
          backlog ??= { since: performance.now(), size: 0 };
          backlog.size += data.length;
          if (backlog.size > 2 * contentsSize && performance.now() - backlog.since > MAX_LAG) reload();
        }
        report(parser.status, { message });
      }
      signal.throwIfAborted();
      // A late stream that pauses has either caught up or stalled. A resume settles that sooner than the next keep-alive.
      if (parser.isLate && !parser.isInEvent) schedule(connect, MAX_LAG);
      else expectKeepAlive(parser.keepAlive);
      report(parser.status);
    }
    signal.throwIfAborted();
    if (parser.hasExpired) connect(parser);
    else retry(failures === 0 ? 'RESYNCING' : 'OFFLINE'); // A healthy stream ends at a shutdown or a logout.
  }

  function accept(/** @type {string} */ json) {
    try {
      const message = /** @type {M} */ (parse(json));
      contents = apply(contents, message);
      if (message.reset) contentsSize = json.length;
      return message;
    } catch (error) {
      lastId = '';
      reportError(error);
      retry('FAILED', error);
      return undefined;
    }
  }

  function start() {
    connect();
    report('RESYNCING');
  }

  function pause() {
    disconnect();
    report('PAUSED');
  }

  function onVisibility() {
    clearTimeout(pauseTimer);
    const isHidden = globalThis.document?.hidden; // A worker has no document.
    if (isHidden && pauseAfter < 2 ** 31) pauseTimer = setTimeout(pause, pauseAfter);
    if (!isHidden && lastStatus === 'PAUSED') start();
  }

  function stop() {
    lifetime.abort();
    clearTimeout(pauseTimer);
    disconnect();
  }

  addEventListener('visibilitychange', onVisibility, { signal: lifetime.signal });
  addEventListener('pagehide', pause, { signal: lifetime.signal });
  schedule(start, 0);
  onVisibility();
  return stop;
}

/** Parses the events of one connection, and measures how late they arrive. */
class EventParser {
  keepAlive = DEFAULT_KEEP_ALIVE;
  isInEvent = false;
  hasExpired = false;
  /** @type {{ event?: string, data: string, id?: string }} */
  #fields = { data: '' };
  #partialLine = '';
  #nodeStatus;
  #eventStart = 0;
  #fastestTransit = Infinity;
  #lag = 0;

  constructor(status = 'RESYNCING') {
    this.#nodeStatus = status;
  }

  get isLate() {
    return this.#lag > MAX_LAG || (this.isInEvent && performance.now() - this.#eventStart > MAX_LAG);
  }

  get status() {
    return /** @type {Status} */ (this.#nodeStatus === 'CURRENT' && this.isLate ? 'RESYNCING' : this.#nodeStatus);
  }

  /** Yields the events that the text completes. */
  *parse(/** @type {string} */ text) {
    const lines = text.split('\n');
    lines[0] = this.#partialLine + lines[0];
    this.#partialLine = lines.pop() ?? '';
    for (const line of lines) {
      if (line) this.#readField(line);
      else yield this.#endEvent();
    }
  }

  #readField(/** @type {string} */ line) {
    const [, name, value] = /^(:?[\w-]+)[:=] ?(.*)/s.exec(line) ?? [];
    if (!this.isInEvent) {
      this.isInEvent = true;
      this.#eventStart = performance.now();
    }
    if (name === 'data') this.#fields.data += value;
    else if (name === 'event' || name === 'id') this.#fields[name] = value;
    else if (name === ':keep-alive') this.keepAlive = Number(value);
    else if (name === ':expired') this.hasExpired = true;
    else if (name === ':time') this.#measureLag(Number(value));
  }

  #endEvent() {
    const fields = this.#fields;
    if (fields.event === 'status') this.#nodeStatus = fields.data;
    this.#fields = { data: '' };
    this.isInEvent = false;
    return fields;
  }

  /** The two clocks have different origins, so the fastest transit counts as no lag. */
  #measureLag(/** @type {number} */ nodeTime) {
    const transit = performance.now() - nodeTime * (1 + CLOCK_DRIFT);
    this.#fastestTransit = Math.min(this.#fastestTransit, transit);
    this.#lag = transit - this.#fastestTransit;
  }
}
