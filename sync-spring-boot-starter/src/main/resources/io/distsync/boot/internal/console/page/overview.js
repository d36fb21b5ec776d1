// The first screen. It says what is wrong, and how much of the inventory it has checked.

import { h } from './dom.js';
import { disagreements, nodeFindings, resourceFindings } from './findings.js';
import { count, number } from './format.js';
import { inDisplayOrder, kindOf } from './kinds.js';
import { resourceTable } from './list.js';
import { status } from './node.js';
import { resourcesOf } from './paging.js';
import { href } from './route.js';
import { facts } from './values.js';
import { actionsOffNotice, card, empty, heading, hiddenValuesNotice, pill, prose, sentence, whenRead } from './widgets.js';

const STEP = { items: 100, requests: 3 };
const LATEST_ACTIONS = { items: 5, requests: 1 };
const MAX_FINDINGS = 50;

export function overviewScreen() {
  const checks = inDisplayOrder(status.value.kinds).filter((kind) => kind !== 'audit')
    .map((kind) => ({ kind, title: kindOf(kind).title, listing: resourcesOf(kind, '', STEP) }));
  const audit = resourcesOf('audit', '', LATEST_ACTIONS);
  return {
    title: 'Overview',
    readings: () => [...checks.map(({ listing }) => listing), audit],
    view: () => {
      const findings = findingsOf(checks);
      return [
        heading('Overview'),
        verdict(findings, checks),
        findings.length > 0 && card('', h('ul.plain', {}, findings.slice(0, MAX_FINDINGS).map(findingRow)),
          findings.length > MAX_FINDINGS && h('p.pager', {}, `The lists of the kinds show ${findings.length - MAX_FINDINGS} more.`)),
        h('div.tiles', {}, checks.map(tile)),
        card('Latest actions', whenRead(audit, ({ items }) =>
          (items.length > 0 ? resourceTable('audit', items) : empty('No operator has taken an action.')))),
        card('This node', thisNode(status.value)),
        settings(status.value),
      ];
    },
  };
}

function findingsOf(checks) {
  const itemsOf = (listing) => listing?.value?.items ?? [];
  const ofResources = checks.flatMap(({ kind, listing }) => resourceFindings(kind, itemsOf(listing)));
  const isLoss = ({ route }) => route?.kind === 'losses';
  return [
    ...ofResources.filter(isLoss), // A loss may explain all other findings.
    ...nodeFindings(status.value).filter((finding) => !(isLoss(finding) && ofResources.some(isLoss))),
    ...disagreements(itemsOf(checks.find(({ kind }) => kind === 'nodes')?.listing)),
    ...ofResources.filter((finding) => !isLoss(finding)),
  ].sort((one, other) => (other.level === 'bad') - (one.level === 'bad'));
}

/** The verdict is green only if every kind has been read to its end. */
function verdict(findings, checks) {
  const failed = checks.filter(({ listing }) => listing.failure);
  const pending = checks.filter(({ listing }) => !listing.value && !listing.failure);
  const partial = checks.filter(({ listing }) => !listing.failure && listing.value?.next);
  const titles = (some) => some.map(({ title }) => title).join(', ');
  const checked = checks.reduce((sum, { listing }) => sum + (listing.failure ? 0 : listing.value?.items.length ?? 0), 0);
  const [level, headline] = [
    status.value.unreachableSince && ['bad', 'The store is unreachable'],
    findings.length > 0 && [findings[0].level, count(findings.length, 'problem')],
    (failed.length > 0 || status.failure) && ['warn', 'The check is incomplete'],
    pending.length > 0 && ['idle', 'Checking…'],
    partial.length > 0 && ['idle', 'No problems in the checked part'],
    ['good', 'No problems found'],
  ].find(Boolean);
  return h('section.verdict', { 'data-level': level },
    h('h2', { id: 'verdict' }, headline),
    h('p', {}, `Checked: the health of this node, and ${count(checked, 'resource')} of the cluster.`,
      pending.length > 0 && ` Not yet read: ${titles(pending)}.`),
    failed.length > 0 && h('p', {}, `Could not be read: ${titles(failed)}. `, prose(sentence(failed[0].listing.failure.message))),
    partial.length > 0 && h('p', {}, `Checked only in part: ${titles(partial)}. `,
      h('button', { type: 'button', onclick: () => checkFurther(partial) }, partial.some(({ listing }) => listing.isExtending) ? 'Reading…' : 'Check more')));
}

async function checkFurther(checks) {
  for (const { listing } of checks) await listing.extend();
}

function findingRow({ level, kind, subject, text, route, details }) {
  return h('li.finding', { key: `${subject} ${route && href(route)}` },
    pill(level, kind ? kindOf(kind).title : { bad: 'Down', warn: 'Warning' }[level]),
    h('div', {},
      route ? h('a.name', { href: href(route) }, subject) : h('strong', {}, subject),
      h('p', {}, prose(sentence(text))),
      details && h('details', {}, h('summary.hint', {}, 'Details'), facts(details))));
}

function tile({ kind, title, listing: { value, failure } }) {
  const problems = value?.items.filter((resource) => resource.problems.length > 0).length;
  const note = [
    failure && pill('warn', 'Not readable'),
    problems > 0 && pill('bad', `${number(problems)} with problems`),
    value?.next && h('span.hint', {}, 'checked in part'),
  ].find(Boolean);
  return h('div.tile', { key: kind },
    h('a', { href: href({ kind }) }, title),
    h('strong', {}, value && !failure ? `${number(value.items.length)}${value.next ? '+' : ''}` : '–'),
    note);
}

function thisNode({ node, mode, release, details }) {
  return facts({ node, mode, release, ...details });
}

function settings({ actionsAllowed, valuesShown }) {
  return [!actionsAllowed && actionsOffNotice(), !valuesShown && hiddenValuesNotice('syncadmin')];
}
