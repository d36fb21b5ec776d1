// Offers the actions of a resource. A confirmation keeps the offer with which it opened, so a live update cannot redirect it to
// the successor of the holder or version that the operator saw.

import { send } from './api.js';
import { confirm } from './dialog.js';
import { h } from './dom.js';
import { label, shorten, withLineEndsOf } from './format.js';
import { indent, syntaxError } from './json.js';
import { kindOf } from './kinds.js';
import { status } from './node.js';
import { partsOf } from './paging.js';
import { facts } from './values.js';
import { field, notice } from './widgets.js';

const DESTRUCTIVE = /^(release|delete|remove|overwrite|clear|skip|step-down|out-of-service)$|loss$/;
const SEARCH_FOR_ENTRY = { items: 500, requests: 8 };

/** A forced action has no button. The dialog of the checked action offers it as a choice. */
export function isForced(kind, offer) {
  return ['topics', 'imports'].includes(kind) && offer.name.startsWith('force-');
}

/** `part` is the holder, entry or other part that the offer concerns, if any. */
export function actionButton(kind, resource, offer, part) {
  return h('button', {
    type: 'button',
    key: `${offer.name} ${offer.target}`,
    'data-action': offer.name,
    'aria-label': `${label(offer.name)} ${part?.owner ?? (offer.target || resource.name)}`,
    onclick: () => ask(kind, resource, offer, part),
  }, label(offer.name));
}

function ask(kind, resource, offer, part) {
  const verb = label(offer.name);
  const title = `${verb}: ${shorten(resource.name, 80)}`;
  const isNew = kind === 'topics' && ['create', 'set'].includes(offer.name);
  const editor = offer.arguments.includes('value') ? valueEditor(isNew ? resource.details.initialValue ?? '' : part?.value) : null;
  const logged = kind === 'topics' && offer.name === 'revert' ? part : null;
  const owner = part?.owner ?? resource.details.leader?.owner;
  const saved = kind === 'imports' && resource.details.entries === 1 && resource.details.items?.[0];
  const forced = resource.actions.find((each) => isForced(kind, each) && each.name === `force-${offer.name}` && each.target === offer.target);
  let chosen = offer;
  confirm({
    title,
    verb: editor ? 'Save' : verb,
    isDestructive: DESTRUCTIVE.test(offer.name),
    done: () => (kindOf(kind).requests?.test(offer.name)
      ? ['idle', 'Requested.', `${title}. This page shows the result when a node has carried it out.`]
      : ['good', 'Applied.', title]),
    content: [
      !isNew && facts({ owner, target: owner ? null : offer.target, expected: offer.expected }),
      offer.warning && notice('warn', '', offer.warning),
      isNew && offer.name === 'create' && textField('Key', 'target'),
      logged
        ? facts({ version: logged.version, value: logged.value, excerpt: logged.excerpt })
        : offer.arguments.map((name) => (name === 'value' ? editor.view : argumentField(name, resource))),
      saved && facts({ savedValue: saved.value, savedExcerpt: saved.excerpt }),
      forced && choice('Overwrite whatever is there', furtherWarning(forced, offer),
        { onchange: ({ target }) => { chosen = target.checked ? forced : offer; } }),
    ],
    submit: async (fields) => {
      const problem = editor?.problem(fields.value);
      if (problem) return { outcome: 'not-applied', problems: [problem] };
      const result = await send(['syncadmin', kind], {
        target: offer.target,
        ...fields,
        ...(logged && { version: logged.version }),
        ...(editor && { value: editor.toStored(fields.value) }),
        id: resource.id,
        action: chosen.name,
        expected: chosen.expected,
      });
      const mayBeOvertaken = result.status === 409 && kind === 'topics' && ['edit', 'set'].includes(offer.name);
      const newer = mayBeOvertaken && await newerEntry(resource, chosen);
      return newer ? conflict(newer, () => { chosen = newer.offer; }) : result;
    },
  });
}

/** Reads the entry of an offer with the offer to edit it, if the entry has another version by now. */
async function newerEntry({ id }, { target, expected }) {
  const listing = partsOf('topics', id, target, target === '' ? { items: 1, requests: 1 } : SEARCH_FOR_ENTRY);
  await listing.refresh();
  const isEdit = (offer) => offer.name === 'edit' && offer.target === target && offer.expected !== expected;
  const page = listing.value?.pages.find((each) => each?.actions.some(isEdit));
  return page && { offer: page.actions.find(isEdit), value: page.details.items.find(({ key }) => key === target).value };
}

/** The form stays invalid until the operator accepts, so a repeated Enter cannot replace a value unseen. */
function conflict({ value }, accept) {
  return {
    outcome: 'not-applied',
    problems: ['The value has changed since you opened this dialog. Your text is kept.'],
    remedy: [
      facts({ newerValue: value }),
      choice('Replace the newer value', value === undefined && 'The newer value is hidden.', { required: true, onchange: accept }),
    ],
  };
}

function choice(text, hint, attributes) {
  return h('label.choice', {},
    h('input', { type: 'checkbox', ...attributes }),
    h('span', {}, h('strong', {}, text), h('span.hint', {}, hint)));
}

function furtherWarning(forced, offer) {
  return forced.warning.split(/(?<=\.) /).filter((sentence) => !offer.warning.includes(sentence)).join(' ');
}

function argumentField(name, { id }) {
  return textField(name === 'confirm' ? `Type “${id}” to confirm` : label(name), name);
}

function textField(text, name) {
  return field(text,
    h('input', { name, required: true, autofocus: true, autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false' }));
}

/**
 * Edits the value as text, so that every digit of a number survives. The node receives the text as it is typed, so the positions in
 * its messages fit. Only the JSON codec removes the indentation again. `stored` is undefined if the value is hidden.
 */
function valueEditor(stored) {
  const isJson = status.value?.storesJson && stored !== undefined && !syntaxError(stored);
  const text = isJson ? indent(stored) : stored;
  return {
    view: [
      stored === undefined && notice('idle', 'The current value is hidden.', 'Your text replaces the whole value.'),
      field('Value', h('textarea', {
        name: 'value', value: text, required: true, autofocus: true, spellcheck: 'false', autocapitalize: 'none',
        rows: Math.min(14, Math.max(4, (text ?? '').split('\n').length)),
      })),
    ],
    problem: (edited) => isJson && syntaxError(edited) && `The value is not valid JSON: ${syntaxError(edited)}`,
    toStored: (edited) => withLineEndsOf(stored, edited),
  };
}
