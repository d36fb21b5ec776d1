// Draws the runs of a job on a time line, with one lane for each node.

import { h } from './dom.js';
import { clockTime, duration, label, now } from './format.js';
import { levelOf, verbatim } from './values.js';
import { card } from './widgets.js';

const MAX_RUNS = 40;
const TICKS = [0, 0.5, 1];

const levelOfRun = (outcome) => (outcome === 'RUNNING' ? 'active' : levelOf(outcome));

/** Returns the row of a run in the table, which has the duration instead of the end. */
export function runRow({ outcome, started, finished, elapsedMillis, node, shard, attempt, due, manual, detail }) {
  const durationMillis = finished ? Math.max(0, Date.parse(finished) - Date.parse(started)) : elapsedMillis;
  return { outcome, started, durationMillis, node, shard, attempt, due: manual ? 'On request' : due, detail };
}

export function timeline({ details }) {
  const runs = (details.runs ?? []).slice(0, MAX_RUNS).map((run) => {
    const start = Date.parse(run.started ?? run.due);
    return { ...run, start, end: Math.max(start, run.finished ? Date.parse(run.finished) : now()) };
  });
  if (runs.length === 0) return null;
  const from = Math.min(...runs.map(({ start }) => start));
  const span = Math.max(1_000, now() - from, ...runs.map(({ end }) => end - from));
  const percent = (millis) => `${(100 * millis / span).toFixed(2)}%`;
  const bar = ({ start, end, outcome, attempt }) => h('span.run', {
    key: start,
    'data-mark': levelOfRun(outcome),
    style: { left: percent(start - from), width: percent(end - start) },
    title: `${label(outcome)}: attempt ${attempt} at ${clockTime(start)}, ${duration(end - start)}`,
  });
  return card('Time line',
    h('div.timeline', { role: 'img', 'aria-label': `The latest ${runs.length} runs by node. The table of runs has the same facts.` },
      [...new Set(runs.map(({ node }) => node))].sort().map((node) => [
        h('div.node', { key: node }, verbatim(node || 'No node')),
        h('div.lane', { key: node }, runs.filter((run) => run.node === node).map(bar)),
      ]),
      h('div.axis', {}, TICKS.map((tick) => h('span', {}, tick === 1 ? 'now' : clockTime(from + tick * span))))),
    h('ul.legend', {}, [...new Set(runs.map(({ outcome }) => outcome))].sort().map((outcome) =>
      h('li', {}, h('span.swatch', { 'data-mark': levelOfRun(outcome) }), label(outcome)))));
}
