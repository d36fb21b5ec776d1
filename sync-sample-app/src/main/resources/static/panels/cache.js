// The near cache: reads by level, and a change that evicts a row on all nodes.

import { addPanel, $, create, row, pill, setText, integers } from './panel.js';

const MODE_LEVELS = { NORMAL: 'good', L2_ONLY: 'warn', LOCAL_ONLY: 'bad' };

const panel = addPanel({
  id: 'cache',
  title: 'Near cache',
  markup: `
    <p class="hint">A database query takes 300 ms. Read twice, change a row on any node, and read again.</p>
    <dl class="figures">
      <div><dt>Memory hits</dt><dd id="cache-memory">0</dd></div>
      <div><dt>Store hits</dt><dd id="cache-store">0</dd></div>
      <div><dt>Misses</dt><dd id="cache-misses">0</dd></div>
    </dl>
    <table>
      <thead><tr><th scope="col">Product</th><th scope="col">Last read</th><th scope="col">Took</th></tr></thead>
      <tbody id="cache-rows"></tbody>
    </table>
    <div class="actions">
      <button id="cache-read" class="button primary" type="button">Read all</button>
      <button id="cache-raise" class="button" type="button">Raise the price of tea</button>
    </div>
    <p id="cache-message" class="reply" role="status"></p>`,
});

const mode = create('span', { id: 'cache-mode', className: 'pill' });
panel.card.querySelector('.head').append(mode);

const rows = new Map();
const prices = new Intl.NumberFormat('en', { minimumFractionDigits: 2 });
const price = (product) => prices.format(`${product.priceCents}e-2`); // unlike a division, this is exact beyond 2^53

const refresh = panel.poll('api/cache', (view) => {
  for (const name of view.products.filter((product) => !rows.has(product))) {
    rows.set(name, $('cache-rows').appendChild(row(name, '–', '–')));
    rows.get(name).cells[1].id = `cache-price-${name}`;
  }
  pill(mode, view.mode, MODE_LEVELS[view.mode]);
  setText($('cache-memory'), integers.format(view.memoryHits));
  setText($('cache-store'), integers.format(view.storeHits));
  setText($('cache-misses'), integers.format(view.misses));
});

async function read([name, { cells }]) {
  const reading = await panel.send('GET', `api/cache/products/${encodeURIComponent(name)}`);
  if (reading) {
    setText(cells[1], price(reading.product));
    setText(cells[2], reading.micros < 1_000 ? `${reading.micros} µs` : `${Math.round(reading.micros / 1_000)} ms`);
  }
  return reading;
}

$('cache-read').addEventListener('click', async () => {
  if ((await Promise.all([...rows].map(read))).every(Boolean)) {
    panel.say(`Read ${rows.size} products.`, 'good');
  }
  refresh();
});

$('cache-raise').addEventListener('click', async () => {
  const product = await panel.send('POST', 'api/cache/products/tea/raise');
  if (product) {
    panel.say(`Tea costs ${price(product)}. The row was evicted.`, 'good');
  }
});
