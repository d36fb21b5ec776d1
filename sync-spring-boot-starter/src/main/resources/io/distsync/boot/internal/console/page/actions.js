// Offers the actions of a resource. A confirmation keeps the offer with which it opened, so a live update cannot redirect it to
// the successor of the holder or version that the operator saw.

import { send } from './api.js';
import { confirm } from './dialog.js';
import { h } from './dom.js';
import { label, shorten, withLineEndsOf } from './format.js';
import { compact, indent, syntaxError } from './json.js';
import { kindOf } from './kinds.js';
import { facts } from './values.js';
import { field, notice } from './widgets.js';

const DESTRUCTIVE = /^(release|delete|remove|overwrite|clear|skip|step-down|out-of-service)$|loss$/;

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
      forced && h('label.choice', {},
        h('input', { type: 'checkbox', onchange: ({ target }) => { chosen = target.checked ? forced : offer; } }),
        h('span', {}, h('strong', {}, 'Overwrite whatever is there'), h('span.hint', {}, furtherWarning(forced, offer)))),
    ],
    submit: (fields) => {
      const problem = editor?.problem(fields.value);
      if (problem) return { outcome: 'not-applied', problems: [problem] };
      return send(['syncadmin', kind], {
        target: offer.target,
        ...fields,
        ...(logged && { version: logged.version }),
        ...(editor && { value: editor.toStored(fields.value) }),
        id: resource.id,
        action: chosen.name,
        expected: chosen.expected,
      });
    },
  });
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

/** Edits the value as text, so that every digit of a number survives. `stored` is undefined if the value is hidden. */
function valueEditor(stored) {
  const isJson = stored !== undefined && !syntaxError(stored);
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
    toStored: (edited) => (isJson ? compact(edited) : withLineEndsOf(stored, edited)),
  };
}
