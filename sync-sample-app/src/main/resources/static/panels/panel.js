// The functions that the scripts of the page share. Each other script in this directory adds one panel to the live page.
// Text from a node or a user is always inserted with textContent, never as markup.

const REQUEST_TIMEOUT_MS = 15_000;
const OUTCOMES = { 'not-applied': 'Not applied', 'partly-applied': 'Partly applied', unknown: 'Outcome unknown' };

export const $ = (id) => document.getElementById(id);
export const create = (name, properties) => Object.assign(document.createElement(name), properties);
export const integers = new Intl.NumberFormat('en');

// A double click sends one request, unless the button counts its clicks.
document.addEventListener('click', (event) => {
  if (event.detail > 1 && event.target.closest('button:not([data-repeats])')) {
    event.preventDefault();
    event.stopPropagation();
  }
}, { capture: true });

/** Splits the name that the library gives a process, which is application@node:pid in the sample. */
export function processOf(name) {
  const [, node = name, pid] = /@(.*):(\d+)$/.exec(name) ?? [];
  return { node, pid };
}

/** Parses JSON. Integers beyond 2^53 become BigInt if the browser exposes their source text. */
export function parse(text) {
  return JSON.parse(text, (_, value, context) =>
    typeof value === 'number' && Number.isInteger(value) && !Number.isSafeInteger(value) && context?.source
      ? BigInt(context.source)
      : value);
}

/** Adds a card to the page. The markup must be a constant. Returns the functions of the status line `<id>-message`. */
export function addPanel({ id, title, markup, wide = false }) {
  const card = document.createElement('section');
  card.id = id;
  card.className = wide ? 'card panel wide' : 'card panel';
  card.setAttribute('aria-labelledby', `${id}-title`);
  card.innerHTML = `<div class="head"><h2 id="${id}-title">${title}</h2></div>${markup}`;
  $('panels').append(card);

  /** Draws a resource at regular intervals while the page is visible. Returns a function that refreshes it at once. */
  function poll(path, draw, intervalMs = 1_000) {
    let latest = 0;
    async function refresh() {
      const number = ++latest;
      const { ok, json } = await request('GET', path);
      if (number === latest) {
        card.classList.toggle('outdated', !ok);
        if (ok) {
          draw(json);
        }
      }
    }
    async function repeat() {
      try {
        if (!document.hidden) {
          await refresh();
        }
      } finally {
        setTimeout(repeat, intervalMs);
      }
    }
    repeat();
    return refresh;
  }

  return { card, poll, ...statusLine(`${id}-message`) };
}

/** Returns the functions that reply in a status line. The line belongs directly below the buttons that use it. */
export function statusLine(id) {
  /** Shows a text. The level is idle, busy, good, warn or bad. */
  function say(text, level = 'idle') {
    pill($(id), text, level);
  }

  /** Sends a request and resolves to the JSON response. On failure, shows the reason and resolves to null. */
  async function send(method, path, body) {
    say('', 'busy'); // screen readers announce a repeated reply only if the line was empty in between
    const result = await request(method, path, body);
    if (!result.ok) {
      say(problemOf(result), 'bad');
    }
    return result.ok ? result.json : null;
  }

  return { say, send };
}

/** Sends a request whose body is an object or JSON text. Never rejects: without a response, the result has no status. */
export async function request(method, path, body) {
  try {
    const response = await fetch(path, {
      method,
      body: typeof body === 'string' ? body : JSON.stringify(body),
      headers: body === undefined ? {} : { 'Content-Type': 'application/json' },
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    });
    const { ok, status, headers } = response;
    return { method, ok, status, headers, json: parse(await response.text() || '{}') };
  } catch {
    return { method, ok: false, json: { detail: 'The node did not respond.' } };
  }
}

/** Describes a failed request. For a change, the text begins with the outcome, followed by the name of the node if it is given. */
export function problemOf({ method, status, json }, node) {
  const reason = json.detail ?? json.title ?? `The response has the status ${status}.`;
  const outcome = json.outcome ?? (status >= 400 && status < 500 ? 'not-applied' : 'unknown');
  return method === 'GET' ? reason : `${OUTCOMES[outcome]}${node ? ` on node ${node}` : ''}: ${reason}`;
}

/** Sets the text only if it differs, because screen readers announce every write to a live region. */
export function setText(element, text) {
  if (element.textContent !== String(text)) {
    element.textContent = text;
  }
}

/** Shows a number that wraps only between digit groups. */
export function showNumber(element, value, sign = '') {
  const groups = (sign + integers.format(value)).split(',');
  element.replaceChildren(...groups.flatMap((group, index) =>
    index === groups.length - 1 ? [group] : [`${group},`, document.createElement('wbr')]));
}

export function pill(element, text, level) {
  setText(element, text);
  element.dataset.level = level;
}

/** Returns a table row with one cell for each text or element. */
export function row(...cells) {
  const element = document.createElement('tr');
  cells.forEach((content) => element.insertCell().append(content));
  return element;
}
