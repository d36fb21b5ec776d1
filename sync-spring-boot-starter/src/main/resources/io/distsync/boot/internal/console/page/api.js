// Calls the endpoints. All URLs are relative to this file, so they follow the port, base path and prefix of the page.

import { setServerTime } from './format.js';
import { parse } from './json.js';

const TIMEOUT_MILLIS = 60_000;
const MAX_WAIT_FOR_READS_MILLIS = 3_000;

/** The URL of the page may contain a password, which `fetch` refuses. */
const SESSION_URL = Object.assign(new URL('session', import.meta.url), { username: '', password: '' });

/** The application, the user, the exposed and the writable endpoints, their missing settings, and the CSRF token. It has no endpoints at first. */
export const session = { application: '', profiles: [], user: '', endpoints: null, writable: [], missing: {}, csrf: null };

/** The reason why a request failed. A status of 0 means that no response arrived, and 401 that the user must sign in. */
class Failure extends Error {
  constructor(status, body) {
    const problems = body?.problems ?? [explain(status)];
    super(problems.join(' '));
    Object.assign(this, { status, problems, body });
  }
}

function explain(status) {
  if (status === 0) return 'The node did not answer.';
  if (status === 401) return 'Your session has ended.';
  if (status === 403) return 'Your account does not have the permission.';
  if (status < 300) return 'The response is not JSON. A proxy or a login page may have answered.';
  return `The server answered with the status ${status}.`;
}

/** With this header, Spring Security answers 401 without a challenge, so the browser opens no password dialog. */
const QUIET = { 'X-Requested-With': 'XMLHttpRequest' };
let quietHeaders = QUIET;

async function request(url, { headers, signal = AbortSignal.timeout(TIMEOUT_MILLIS), ...options } = {}) {
  const response = await fetch(url, {
    ...options,
    signal,
    cache: 'no-store',
    redirect: 'manual', // A login page may be on another host.
    headers: { Accept: 'application/json', ...quietHeaders, ...headers },
  }).catch(() => { throw new Failure(0); });
  if (response.type === 'opaqueredirect') throw new Failure(401);
  setServerTime(response.headers.get('Date'));
  return response;
}

async function bodyOf(response) {
  const body = await response.text().then(parse).catch(() => null);
  if (!response.ok || body === null) throw new Failure(response.status, body);
  return body;
}

export async function loadSession() {
  const response = await request(SESSION_URL);
  const header = response.headers.get('Sync-Csrf-Header');
  const csrf = header && { header, token: response.headers.get('Sync-Csrf-Token') };
  // Only basic authentication needs the challenge: without one, a browser omits the password outside the page's directory.
  if (response.headers.has('Sync-Authorization')) quietHeaders = {};
  return Object.assign(session, await bodyOf(response), { csrf });
}

/** Names the deployment, so that an operator does not take production for a test system. */
export function deployment() {
  return session.application && `${session.application} (${session.profiles.join(', ')})`;
}

/** The outcome `stored` says that the store has a change that does not take effect on the node. */
export function isStored({ outcome }) {
  return outcome === 'applied' || outcome === 'stored';
}

export function isExposed(endpoint) {
  return Object.hasOwn(session.endpoints ?? {}, endpoint);
}

function urlOf([endpoint, ...segments], query = {}) {
  const url = new URL([session.endpoints[endpoint], ...segments.map(encodeURIComponent)].join('/'), SESSION_URL);
  url.search = Object.entries(query)
    .filter(([, value]) => value !== null && value !== undefined)
    .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
    .join('&');
  return url;
}

/** The paths whose last response said that Spring Security would refuse this user a change. */
const readOnlyPaths = new Set();

export function mayOnlyRead(path) {
  return readOnlyPaths.has(path.join('/'));
}

const runningReads = new Set();
let readsMayStart;

/** Reads a path, which is an endpoint's id followed by segments. Throws a Failure. */
export async function get(path, query) {
  await readsMayStart;
  const reading = request(urlOf(path, query));
  runningReads.add(reading);
  const response = await reading.finally(() => runningReads.delete(reading));
  if (response.headers.get('Sync-Access') === 'read-only') readOnlyPaths.add(path.join('/'));
  else if (response.ok) readOnlyPaths.delete(path.join('/'));
  return bodyOf(response);
}

/**
 * Posts with a current CSRF token. An application without sessions replaces the token after every request, so no read may end
 * between the two steps.
 */
async function postWithToken(url, options) {
  const patience = new Promise((resolve) => setTimeout(resolve, MAX_WAIT_FOR_READS_MILLIS));
  const loading = Promise.race([Promise.allSettled(runningReads), patience]).then(loadSession);
  readsMayStart = Promise.allSettled([loading]);
  const { csrf } = await loading.catch((failure) => { throw Object.assign(failure, { outcome: 'not-applied' }); });
  const attempt = (token) => request(url, {
    ...options, method: 'POST', headers: { 'Content-Type': 'application/json', ...QUIET, ...(csrf && { [csrf.header]: token }) },
  });
  const response = await attempt(csrf?.token);
  // A custom handler on WebFlux may expect the token of the cookie. The endpoint has not run, so no change is repeated.
  const cookie = csrf && /(?:^|; )XSRF-TOKEN=([^;]+)/.exec(document.cookie)?.[1];
  return response.status === 403 && cookie && cookie !== csrf.token ? attempt(cookie) : response;
}

/** Posts JSON and returns the successful response. A Failure has an `outcome`, which is `not-applied` or `unknown`. */
export async function post(path, body, signal) {
  try {
    const response = await postWithToken(urlOf(path), { body: JSON.stringify(body), signal });
    return response.ok ? response : await bodyOf(response);
  } catch (failure) {
    const isRefused = failure.body?.outcome ? failure.body.outcome !== 'unknown' : failure.status >= 400 && failure.status < 500;
    throw Object.assign(failure, { outcome: failure.outcome ?? (isRefused ? 'not-applied' : 'unknown') });
  }
}

/** Sends a change. The result always has an `outcome`. Only the endpoint's own answer counts as applied. */
export async function send(path, body) {
  try {
    const result = await bodyOf(await post(path, body));
    return result.outcome ? result : { outcome: 'unknown', problems: ['The response does not state an outcome.'] };
  } catch (failure) {
    return { outcome: failure.outcome ?? 'unknown', status: failure.status, problems: failure.problems, body: failure.body };
  }
}
