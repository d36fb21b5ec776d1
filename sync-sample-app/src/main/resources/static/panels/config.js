// The panel for live configuration: a banner that changes on all nodes.

import { addPanel, $, setText } from './panel.js';

const panel = addPanel({
  id: 'config',
  title: 'Live configuration',
  markup: `
    <p class="result" aria-live="polite"><strong id="config-banner">–</strong></p>
    <p id="config-version" class="hint"></p>
    <form id="config-form" novalidate>
      <div class="field">
        <label for="config-text"><code>banner.text</code></label>
        <input id="config-text" autocomplete="off" value="Spring sale">
      </div>
      <div class="field">
        <label for="config-discount"><code>banner.discount</code> (0 to 90)</label>
        <input id="config-discount" autocomplete="off" value="15">
      </div>
      <div class="actions">
        <button id="config-apply" class="button primary" type="submit">Apply on all nodes</button>
        <button id="config-rollback" class="button" type="button">Roll back</button>
      </div>
      <p id="config-message" class="reply" role="status"></p>
    </form>`,
});

let version = 0;
let origin = 0; // the version that a rollback has copied, otherwise the current version

const refresh = panel.poll('api/config', (view) => {
  const { text, discount } = view.banner;
  ({ version, origin } = view);
  const copy = origin === version ? '' : `, a copy of ${origin > 0 ? `version ${origin}` : 'the defaults'}`;
  setText($('config-banner'), discount > 0 ? `${text}: ${discount}% off` : text);
  setText($('config-version'), version > 0 ? `Version ${version}${copy}, written by ${view.author}` : 'Default values');
  $('config-rollback').setAttribute('aria-disabled', origin === 0);
});

let isWriting = false;

/** A second change would conflict with the first until the page has its version. */
async function write(method, path, body) {
  if (isWriting) {
    return;
  }
  isWriting = true;
  const written = await panel.send(method, path, body);
  if (written) {
    panel.say(`Stored version ${written.version}.`, 'good');
  }
  await refresh();
  isWriting = false;
}

$('config-form').addEventListener('submit', (event) => {
  event.preventDefault();
  write('PUT', 'api/config', { version, text: $('config-text').value, discount: $('config-discount').value });
});

$('config-rollback').addEventListener('click', () => {
  if (origin > 0) {
    write('POST', `api/config/rollback?version=${version}`);
  } else {
    panel.say('There is no earlier banner.', 'warn');
  }
});

panel.say('Try the discount "many": an invalid change reaches no node.');
