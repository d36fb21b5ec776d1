// The presentation of the known kinds, in the order of the navigation. Any other kind gets the defaults of `kindOf`.
//
// `columns` names the details that a list shows. `picture(resource)` draws the page of one resource, and replaces the details in
// `drawn`. `cells` overrides the cells of columns, `facts` the details of the page, and `rows` the rows of parts. `partActions` names
// the actions that belong to a part even if its key is empty. `requests` matches the actions that a node carries out later.

import { h } from './dom.js';
import { label } from './format.js';
import { lagChart } from './lag.js';
import { queue } from './queue.js';
import { shardBar, shardMap } from './shards.js';
import { runRow, timeline } from './timeline.js';
import { show, verbatim } from './values.js';
import { notice } from './widgets.js';

const MAX_LISTED_HOLDERS = 3;

const holderNames = ({ holders = [], holderCount = holders.length }) => [
  show('owner', holders.slice(0, MAX_LISTED_HOLDERS).map((holder) => holder.owner)),
  holderCount > MAX_LISTED_HOLDERS && h('span.hint', {}, `and ${holderCount - MAX_LISTED_HOLDERS} more`),
];
const withoutPermits = ({ permits, ...others }) => others;
const nextDueOf = ({ paused, nextDue }) => (paused ? 'Paused' : nextDue);
const versionsOf = ({ configVersions = {} }) =>
  Object.entries(configVersions).map(([profile, version]) => h('div', {}, verbatim(profile), `: ${version}`));

const KINDS = new Map(Object.entries({
  nodes: {
    about: 'The running nodes that expose the endpoint syncadmin.',
    columns: ['application', 'host', 'release', 'configVersions', 'since'],
    cells: { configVersions: versionsOf },
  },
  raft: {
    title: 'Raft members',
    about: 'The members of the Raft cluster.',
    columns: ['role', 'state', 'address', 'lag'],
  },
  locks: {
    about: 'The locks that have a holder or a waiter.',
    columns: ['holders', 'since', 'waiterCount'],
    cells: { holders: holderNames, since: ({ holders }) => show('since', holders?.[0]?.since) },
    picture: ({ details }) => queue('Holding', details),
    drawn: ['holderCount', 'waiterCount'],
    rows: { holders: withoutPermits, waiters: withoutPermits },
  },
  semaphores: {
    about: 'The semaphores that have a holder or a waiter.',
    columns: ['holders', 'heldPermits', 'permits', 'waiterCount'],
    cells: { holders: holderNames },
    picture: ({ details }) => queue('Holding', details),
    drawn: ['holderCount', 'waiterCount'],
  },
  elections: {
    about: 'The elections that have a candidate.',
    columns: ['leader', 'since', 'candidateCount'],
    cells: { leader: ({ leader }) => show('owner', leader?.owner), since: ({ leader }) => show('since', leader?.since) },
    picture: ({ details: { leader, candidates, candidateCount } }) =>
      queue('Leading', { holders: leader && [leader], waiters: candidates, waiterCount: candidateCount }),
    drawn: ['candidateCount'],
    facts: ({ leader, ...others }) => ({ ...leader, ...others }),
  },
  instances: {
    title: 'Services',
    about: 'The registered services and their instances.',
    columns: ['upCount', 'instanceCount'],
  },
  shards: {
    title: 'Shard groups',
    about: 'The groups of shards and their owners.',
    columns: ['shardCount', 'unowned', 'members'],
    cells: { members: shardBar },
    picture: shardMap,
    drawn: ['owners'],
    rows: { members: ({ shardCount, ...member }) => ({ ...member, configuredShards: shardCount }) },
  },
  jobs: {
    about: 'The scheduled jobs of all namespaces.',
    columns: ['state', 'schedule', 'lastOutcome', 'nextDue', 'requested'],
    cells: { nextDue: (job) => show('nextDue', nextDueOf(job)) },
    picture: (job) => [
      job.details.requested && notice('idle', 'A requested run is waiting.', 'A further request joins it.'),
      timeline(job),
    ],
    drawn: ['missedPeriodCount'],
    requests: /^run$/,
    rows: { runs: runRow },
    facts: (job) => ({ ...job, nextDue: nextDueOf(job), shards: job.shards || null, overdueMillis: job.overdueMillis || null }),
  },
  projections: {
    about: 'The projections and event handlers.',
    columns: ['state', 'type', 'store', 'owner', 'lagEvents'],
    cells: { lagEvents: ({ lagEvents, lagIsLowerBound }) => [lagIsLowerBound && 'at least ', show('lagEvents', lagEvents)] },
    picture: lagChart,
    requests: /./,
    drawn: ['lagEvents', 'lagIsLowerBound'],
  },
  caches: {
    about: 'The caches. The statistics are those of this node.',
    columns: ['mode', 'nodeCount', 'size', 'memoryHits', 'storeHits', 'misses'],
    picture: ({ details }) => details.local === false
      && notice('idle', 'This node does not use the cache.', 'The console of a node that uses it shows the statistics of that node.'),
  },
  topics: {
    about: 'The topics of the store, with those of the recipes.',
    columns: ['entries', 'bytes', 'head', 'owner'],
    partActions: ['edit', 'delete'],
    drawn: ['olderChanges'],
  },
  imports: {
    about: 'The backups in sync.restore.directory of this node.',
    rows: {
      items: ({ key, status, value, excerpt, storedValue, storedExcerpt }) =>
        ({ key, status, savedValue: value, savedExcerpt: excerpt, storedValue, storedExcerpt }),
    },
  },
  losses: {
    about: 'A loss of stored data that no operator has acknowledged.',
    columns: ['detected', 'node'],
  },
  audit: {
    title: 'Audit trail',
    about: 'The latest actions of operators, newest first.',
    columns: ['outcome', 'at', 'actor', 'kind', 'owner', 'reason'],
    facts: (record) => (record.owner ? { ...record, target: null } : record),
  },
}));

export function kindOf(name) {
  return { title: label(name), cells: {}, rows: {}, facts: (details) => details, drawn: [], partActions: [], ...KINDS.get(name) };
}

/** Unknown kinds precede the audit trail. */
export function inDisplayOrder(names) {
  const known = [...KINDS.keys()];
  const rank = (name) => (KINDS.has(name) ? known.indexOf(name) : known.length - 1.5);
  return [...names].sort((one, other) => rank(one) - rank(other));
}
