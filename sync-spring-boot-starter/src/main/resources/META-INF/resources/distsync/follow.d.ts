/**
 * Tells whether the contents are current.
 *
 * - `CURRENT`: the page receives the changes as they happen.
 * - `RESYNCING`: the page or its node is loading or catching up.
 * - `STALE`: the node does not reach its store, or cannot decode a value.
 * - `FAILED`: the node cannot send the contents, or the page cannot parse them. The script retries.
 * - `OFFLINE`: the connection has failed or is silent. The script retries.
 * - `PAUSED`: the tab is hidden and has no connection.
 * - `DENIED`: the server has answered with 401, 403 or a redirect. The script has stopped.
 */
export type Status = 'CURRENT' | 'RESYNCING' | 'STALE' | 'FAILED' | 'OFFLINE' | 'PAUSED' | 'DENIED';

export interface Change<T> {
  present: boolean;
  version: string;
  value: T | null;
}

export interface StateMessage<T> extends Change<T> {
  /** Is true for complete contents, and false for a commit. */
  reset: boolean;
  /** The states before the last, if the commit has changed the state several times. */
  earlier?: Change<T>[];
}

export interface MapMessage<T> {
  /** Is true for complete contents, and false for a commit. */
  reset: boolean;
  changes: (Change<T> & { key: string })[];
}

/** The reason for a call of a listener. It is empty if only the status has changed. */
export interface Cause<M> {
  message?: M;
  /** The reason why a connection has failed or was denied. */
  error?: unknown;
}

/** Runs after each message, each change of the status and each failed connection. An exception does not end the stream. */
export type Listener<C, M> = (contents: C, status: Status, cause: Cause<M>) => void;

export interface Options {
  /** The headers of each request. A function runs before each connection, so it can renew a token. */
  headers?: HeadersInit | (() => HeadersInit | Promise<HeadersInit>);
  /** The option of `fetch`. The value `include` sends cookies to another origin. */
  credentials?: RequestCredentials;
  /** The milliseconds after which a hidden tab frees its connection. The default is 1000, and `Infinity` keeps it. */
  pauseAfter?: number;
  /** Replaces `JSON.parse`, for example to keep integers beyond 2^53 exact. */
  parse?: (json: string) => unknown;
}

/**
 * Follows the `SyncStream` of a state or an entry. The value is `undefined` until the first message. An absent state has the
 * topic's initial value or `null`.
 *
 * @returns a function that closes the connection and ends the calls of the listener
 */
export function followState<T>(
  url: string | URL,
  listener: Listener<T | null | undefined, StateMessage<T>>,
  options?: Options,
): () => void;

/**
 * Follows the `SyncStream` of a map or a prefix. Each call of the listener receives the same `Map`, which is empty until the
 * first message.
 *
 * @returns a function that closes the connection and ends the calls of the listener
 */
export function followMap<T>(
  url: string | URL,
  listener: Listener<ReadonlyMap<string, T>, MapMessage<T>>,
  options?: Options,
): () => void;
