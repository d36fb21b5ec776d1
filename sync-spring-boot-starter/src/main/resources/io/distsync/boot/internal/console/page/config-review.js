// Shows the difference that a change of the configuration would make, and writes the same request after a confirmation.

import { isStored, send } from './api.js';
import { MASK } from './config-draft.js';
import { closeDialog, confirm, describeFailure, openDialog } from './dialog.js';
import { h } from './dom.js';
import { button, notice, sentence } from './widgets.js';

export async function review(title, profile, request, onStored =  () => {}) {
  const preview = maskProblem(request) ?? await write(profile, { ...request, dryRun: true });
  if (preview.outcome !== 'dry-run') {
    // A dry run stores nothing, even if its response is lost.
    const failure = describeFailure({ problems: [], ...preview, outcome: 'not-applied' });
    openDialog(title, () => h('div.stack', {}, notice(...failure), h('div.controls', {}, button('Close', closeDialog))));
    return;
  }
  confirm({
    title,
    verb: 'Write',
    done: (result) => describeResult(result, `${title}, profile ${profile}.`),
    content: [
      h('p', {}, `The profile ${profile} is at version ${request.expectedVersion}. Running nodes receive this difference:`),
      difference(preview.difference),
      warnings(preview).map((warning) => notice('warn', ...warning)),
    ],
    submit: async ({ reason, actor }) => {
      const result = await write(profile, { ...request, reason, author: actor });
      if (isStored(result)) onStored();
      return result;
    },
  });
}

function maskProblem({ set = {} }) {
  const key = Object.keys(set).find((name) => set[name].trim() === MASK);
  return key === undefined ? null : { problems: [`The value of ${key} is the mask ${MASK}. Enter the real value, or undo the change.`] };
}

async function write(profile, request) {
  const result = await send(['syncconfig', profile], request);
  if (result.body?.outcome !== 'conflict') return result;
  return { ...result, problems: [`Someone else has written version ${result.body.document.version}. Close this dialog and review again.`] };
}

function difference({ added, replaced, removed }) {
  const line = (tag, sign, key, value) => h(tag, {}, `${sign} ${key} = ${value}`);
  const lines = [
    ...Object.entries(replaced).map(([key, { from, to }]) => [line('del', '−', key, from), line('ins', '+', key, to)]),
    ...Object.entries(added).map(([key, value]) => line('ins', '+', key, value)),
    ...Object.entries(removed).map(([key, value]) => line('del', '−', key, value)),
  ];
  return lines.length === 0 ? notice('idle', 'No value changes.') : h('div.difference', {}, lines);
}

function describeResult(result, change) {
  const reasons = warnings(result).map(([title, text]) => h('p', {}, title, ' ', text));
  if (result.outcome === 'stored') return ['warn', 'Stored, but not fully in effect.', change, reasons];
  return reasons.length > 0 ? ['warn', 'Stored.', change, reasons] : ['good', 'Applied.', change];
}

/** Returns a title and a text for each warning. Those about keys that the change does not touch would hide the others. */
function warnings({ outcome, difference: { added, replaced }, overridden, restartRequired = [], unbound, warnings: others }) {
  const isChanged = (key) => Object.hasOwn(added, key) || Object.hasOwn(replaced, key);
  const shadowed = Object.keys(overridden).filter((key) => outcome === 'stored' || isChanged(key));
  return [
    ['Another source overrides these keys on this node:', shadowed.map((key) => `${key} (${overridden[key]})`).join(', ')],
    ['These values take effect only after a restart:', restartRequired.join('; ')],
    ['Nothing on this node reads these keys. Check their spelling:', unbound.filter(isChanged).join(', ')],
    ...others.map((text) => ['Warning.', sentence(text)]),
  ].filter(([, text]) => text);
}
