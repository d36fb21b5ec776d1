import { $, addPanel, integers, setText } from './panel.js';

const CHART = { width: 240, height: 56 };

const panel = addPanel({
  id: 'rate',
  title: 'Updates per second',
  markup: `
    <dl class="figures">
      <div class="main-figure"><dt>Last second</dt><dd id="rate-now">–</dd></div>
      <div><dt>Peak</dt><dd id="rate-peak">–</dd></div>
      <div><dt>Last minute</dt><dd id="rate-total">–</dd></div>
    </dl>
    <svg id="rate-chart" class="chart" viewBox="0 0 ${CHART.width} ${CHART.height}" preserveAspectRatio="none" aria-hidden="true"></svg>
    <p class="hint">A Reactor window counts the changes of <code>app_state</code> from all nodes.</p>`,
});

panel.poll('api/rate', (counts) => {
  const peak = Math.max(...counts);
  setText($('rate-now'), integers.format(counts.at(-1)));
  setText($('rate-peak'), integers.format(peak));
  setText($('rate-total'), integers.format(counts.reduce((sum, count) => sum + count)));
  const spacing = CHART.width / counts.length;
  $('rate-chart').replaceChildren(...counts.map((count, index) => {
    const height = count && Math.max(1, (count / peak) * CHART.height);
    const bar = document.createElementNS('http://www.w3.org/2000/svg', 'rect');
    Object.entries({ x: index * spacing, y: CHART.height - height, width: spacing * 0.7, height })
      .forEach(([name, value]) => bar.setAttribute(name, value));
    return bar;
  }));
});
