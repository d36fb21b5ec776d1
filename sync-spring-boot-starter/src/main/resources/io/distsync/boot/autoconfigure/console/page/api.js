// Calls the endpoints. All URLs are relative to this file, so they follow the port, base path and prefix of the page.

import { setServerTime } from './format.js';
import { parse } from './json.js';

const TIMEOUT_MILLIS = 60_000;

/** The URL of the page may contain a password, which `fetch` refuses. */
const SESSION_URL = Object.assign(new URL('session', import.meta.url), { username: '', password: '' });

/** The user, the exposed and the writable endpoints, and the CSRF token. It has no endpoints before the first response. */
export const session = { user: '', endpoints: null, writable: [], csrf: null };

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

/** Reads a path, which is an endpoint's id followed by segments. Throws a Failure. */
export async function get(path, query) {
  return bodyOf(await request(urlOf(path, query)));
}

/**
 * Spring Security expects either the masked token of the session or, after `csrf.spa()`, the plain token of its cookie. It refuses
 * a wrong token before the endpoint runs, so the second attempt cannot repeat a change.
 */
function csrfAttempts() {
  if (!session.csrf) return [{}];
  const cookie = /(?:^|; )XSRF-TOKEN=([^;]+)/.exec(document.cookie)?.[1];
  return [cookie, session.csrf.token].filter(Boolean).map((token) => ({ [session.csrf.header]: token }));
}

/** Posts JSON and returns the successful response. A Failure has an `outcome`, which is `not-applied` or `unknown`. */
export async function post(path, body, signal) {
  await loadSession().catch((failure) => { throw Object.assign(failure, { outcome: 'not-applied' }); });
  try {
    let response;
    for (const csrf of csrfAttempts()) {
      const headers = { 'Content-Type': 'application/json', ...QUIET, ...csrf };
      response = await request(urlOf(path), { method: 'POST', headers, body: JSON.stringify(body), signal });
      if (response.status !== 403) break;
    }
    return response.ok ? response : await bodyOf(response);
  } catch (failure) {
    const isRefused = failure.body?.outcome ? failure.body.outcome !== 'unknown' : failure.status >= 400 && failure.status < 500;
    throw Object.assign(failure, { outcome: isRefused ? 'not-applied' : 'unknown' });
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
