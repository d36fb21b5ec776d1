// Draws the lag of a projection. The store keeps no history of it, so the chart shows the values that this page has read.

import { h } from './dom.js';
import { clockTime, count, duration, number } from './format.js';
import { card } from './widgets.js';

const MAX_SAMPLES = 200;
const MIN_SPAN_MILLIS = 30_000;
const TREND_SAMPLES = 5;

const samplesById = new Map();

function record(id, time, lag) {
  const samples = samplesById.get(id) ?? [];
  if (samples.at(-1)?.time !== time) samples.push({ time, lag });
  samplesById.set(id, samples.slice(-MAX_SAMPLES));
  return samples;
}

function trend(samples) {
  const [first, last] = [samples.slice(-TREND_SAMPLES)[0], samples.at(-1)];
  if (first === last || last.lag === 0) return '';
  const period = duration(last.time - first.time);
  if (first.lag === last.lag) return `The lag is the same as ${period} earlier.`;
  return `The lag has ${last.lag > first.lag ? 'grown' : 'fallen'} by ${number(Math.abs(last.lag - first.lag))} in ${period}.`;
}

export function lagChart({ id, details: { lagEvents, lagIsLowerBound } }, time) {
  if (typeof lagEvents !== 'number') return null;
  const samples = record(id, time, lagEvents);
  const span = Math.max(MIN_SPAN_MILLIS, time - samples[0].time);
  const highest = Math.max(1, ...samples.map(({ lag }) => lag));
  const x = (sample) => (100 - 100 * (time - sample.time) / span).toFixed(2);
  const line = samples.map((sample) => `${x(sample)} ${(100 - 100 * sample.lag / highest).toFixed(2)}`);
  const behind = `${lagIsLowerBound ? 'At least ' : ''}${count(lagEvents, 'event')} behind`;
  return card('Lag',
    h('p', {},
      h('strong.figure', {}, lagEvents === 0 && !lagIsLowerBound ? 'Caught up' : behind), ' ',
      !lagIsLowerBound && h('span.hint', {}, trend(samples))),
    h('div.chart', {},
      h('div.scale', {}, h('span', {}, number(highest)), h('span', {}, '0')),
      h('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none', role: 'img', 'aria-label': 'The lag since this page was opened' },
        h('path.area', { d: `M${x(samples[0])} 100L${line.join('L')}L100 100z` }),
        h('path.line', { d: `M${line.join('L')}` }),
        h('path.points', { d: line.map((point) => `M${point}h0`).join('') })),
      h('div.axis', {}, h('span', {}, clockTime(time - span)), h('span', {}, clockTime(time)))),
    h('p.hint', {}, 'The chart grows while this page is open.'));
}
