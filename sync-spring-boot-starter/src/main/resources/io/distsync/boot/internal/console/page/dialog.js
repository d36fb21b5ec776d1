// The modal dialog, and the confirmation that every change passes through.

import { deployment, isStored, session } from './api.js';
import { h, onRedraw, redraw, render } from './dom.js';
import { button, field, notice, sentence, signIn } from './widgets.js';

const element = document.getElementById('dialog');
const messages = new Set();
let view = null;
let lastActor = '';

onRedraw(() => {
  render(element, view?.());
  render(document.getElementById('messages'), [...messages].map((message) =>
    h('div.message', {}, message, button('Dismiss', () => dismiss(message)))));
});

element.addEventListener('close', () => {
  if (!element.open) view = null;
  redraw();
});

export function openDialog(title, content) {
  dismissGoodNews();
  render(element, null); // A new dialog must not inherit the fields of the previous one.
  view = () => [h('h2', { id: 'dialog-title' }, title), content()];
  redraw();
  element.showModal();
}

export function closeDialog() {
  element.close();
}

export function isDialogOpen() {
  return element.open;
}

/** Reports the result of a change. */
export function announce(level, title, ...content) {
  messages.add(notice(level, title, ...content));
  redraw();
}

/** A success or an accepted request ends with the operator's next step. Any other message stays until the operator dismisses it. */
export function dismissGoodNews() {
  [...messages].filter(({ attributes }) => ['good', 'idle'].includes(attributes['data-level'])).forEach((message) => messages.delete(message));
}

function dismiss(message) {
  messages.delete(message);
  redraw();
}

/** Returns the level, title and content of the notice for a change that has not certainly been applied. */
export function describeFailure({ outcome, status, problems }) {
  const reasons = problems.map(sentence).join(' ');
  if (outcome === 'unknown') {
    return ['warn', 'Outcome unknown.', 'The change may have been applied. ', reasons, ' Check the current state before you repeat it.'];
  }
  return ['bad', 'Not applied.', reasons, ' ', status === 401 && [signIn(), ', and confirm again.']];
}

/**
 * Asks for a confirmation and a reason. `submit(fields)` receives the form's fields, `reason` and `actor`, and returns the result
 * of `send`, which may have a view as its `remedy`. `done(result)` returns the notice for a stored change. After an unknown outcome,
 * the dialog offers no second attempt.
 */
export function confirm({ title, verb, isDestructive, content, submit, done }) {
  let isSending = false;
  let failure = null;
  const onsubmit = async (event) => {
    event.preventDefault();
    if (isSending || failure?.outcome === 'unknown') return;
    const form = event.target;
    const fields = Object.fromEntries([...form.elements].filter(({ name }) => name).map(({ name, value }) => [name, value]));
    lastActor = fields.actor ?? '';
    [isSending, failure] = [true, null];
    redraw();
    const result = await submit(fields);
    isSending = false;
    if (isStored(result)) {
      if (form.isConnected) closeDialog();
      if (done) announce(...done(result));
    } else if (form.isConnected) {
      failure = result;
    } else {
      announce(...describeFailure(result), ` (${title})`);
    }
    dispatchEvent(new Event('changed'));
    if (failure) element.scrollTo(0, element.scrollHeight); // On a phone, the failure is below the fields.
  };
  const text = (name, more) => h('input', { name, required: true, autocomplete: 'off', ...more });
  const actor = lastActor;
  openDialog(title, () => h('form.stack', { onsubmit },
    h('p.hint', {}, deployment()),
    content,
    field('Reason', text('reason', { autofocus: true, pattern: '.*\\S.*', title: 'A reason needs more than spaces.' })),
    !session.user && field('Your name (optional)', text('actor', { required: false, value: actor })),
    h('div.outcome.stack', { role: 'alert' }, failure && [notice(...describeFailure(failure)), failure.remedy]),
    h('div.controls', {},
      h('button', { type: 'button', onclick: closeDialog }, failure || isSending ? 'Close' : 'Cancel'),
      failure?.outcome !== 'unknown'
        && h('button.primary', { type: 'submit', 'data-destructive': isDestructive, 'aria-disabled': String(isSending) },
          isSending ? 'Sending…' : verb))));
}
