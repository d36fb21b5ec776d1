// Decides what is wrong. A finding has a `level`, a `subject`, a `text`, and optionally a `route` and `details`.

import { label, relativeTime } from './format.js';
import { sentence } from './widgets.js';

const KIND_OF_SECTION = new Map([['config', { page: 'config' }], ['views', { kind: 'topics' }], ['loss', { kind: 'losses' }]]);

/** Returns the findings of the node that serves the page. */
export function nodeFindings({ unreachableSince, health = {}, kinds }) {
  const store = unreachableSince && {
    level: 'bad', subject: 'Store', text: `The store is unreachable from this node. The outage began ${relativeTime(unreachableSince)}.`,
  };
  const sections = Object.entries(health).filter(([, { level }]) => level !== 'UP').map(([name, { level, details }]) => ({
    level: level === 'DOWN' ? 'bad' : 'warn',
    subject: `Health of this node: ${label(name).toLowerCase()}`,
    text: `The health is ${level.toLowerCase()}.`,
    route: KIND_OF_SECTION.get(name) ?? (kinds.includes(name) ? { kind: name } : undefined),
    details,
  }));
  const restart = health.config?.details.restartRequired && {
    level: 'warn', subject: 'Restart required', text: health.config.details.restartRequired.join('; '), route: { page: 'config' },
  };
  return [store, ...sections, restart].filter(Boolean);
}

/** Finds nodes that disagree. Only the nodes of one application share a configuration. */
export function disagreements(nodes) {
  const finding = (subject, what, values) => {
    const counts = new Map();
    values.forEach((value) => counts.set(value, (counts.get(value) ?? 0) + 1));
    const text = [...counts].map(([value, count]) => `${value} (${count === 1 ? '1 node' : `${count} nodes`})`).join(', ');
    return counts.size > 1 && { level: 'warn', subject, text: `${what}: ${text}.`, route: { kind: 'nodes' } };
  };
  const details = nodes.map((node) => node.details);
  const versions = new Map();
  for (const { application, configVersions = {} } of details) {
    for (const [profile, version] of Object.entries(configVersions)) {
      const document = `${application}, profile ${profile},`;
      versions.set(document, [...versions.get(document) ?? [], `version ${version}`]);
    }
  }
  return [
    finding('Mixed releases', 'The nodes run different releases', details.map(({ release }) => release).filter(Boolean)),
    ...[...versions].map(([document, all]) => finding('Mixed configuration versions', `The nodes of ${document} differ`, all)),
  ].filter(Boolean);
}

export function resourceFindings(kind, resources) {
  return resources.filter(({ problems }) => problems.length > 0)
    .map(({ id, name, problems }) => ({ level: 'bad', kind, subject: name, text: problems.map(sentence).join(' '), route: { kind, id } }));
}
