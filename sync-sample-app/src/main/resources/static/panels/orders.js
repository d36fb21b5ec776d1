import { $, addPanel, integers, pill, processOf, request, row, setText, statusLine } from './panel.js';

const ITEMS = ['coffee', 'tea'];
const LEVELS = { RUNNING: 'good', FAILED: 'bad' };

const panel = addPanel({
  id: 'orders',
  title: 'Orders as events',
  markup: `
    <div class="actions">
      <button id="orders-coffee" class="button primary" type="button">Order coffee</button>
      <button id="orders-tea" class="button primary" type="button">Order tea</button>
      <button id="orders-ship" class="button" type="button">Ship</button>
      <button id="orders-cancel" class="button danger" type="button">Cancel</button>
    </div>
    <p id="orders-message" class="reply" role="status"></p>
    <table aria-label="Sales">
      <thead>
        <tr><th scope="col">Item</th><th scope="col">Open</th><th scope="col">Shipped</th><th scope="col">Cancelled</th></tr>
      </thead>
      <tbody id="orders-sales"></tbody>
    </table>
    <p class="result"><span id="orders-state" class="pill">–</span> <span id="orders-projection"></span></p>
    <div class="actions">
      <button id="orders-replay" class="button" type="button">Replay all events</button>
    </div>
    <p id="replay-message" class="reply" role="status"></p>`,
});
const replay = statusLine('replay-message');

const refresh = panel.poll('api/sales', ({ items, projection }) => {
  $('orders-sales').replaceChildren(...ITEMS.map((item) =>
    row(item, ...['open', 'shipped', 'cancelled'].map((status) => integers.format(items[item]?.[status] ?? 0)))));
  const { state, owner, active, rebuild } = projection;
  pill($('orders-state'), rebuild ? 'replaying' : state.toLowerCase(), LEVELS[state] ?? 'warn');
  setText($('orders-projection'), `Projection: generation ${active.number}, lag ${active.lag}, owner ${owner ? processOf(owner).node : 'none'}.`);
});

const randomId = () => crypto.getRandomValues(new Uint32Array(1))[0].toString(36);

let latestOrder = null;

async function sendCommand(id, command, parameters = {}) {
  const query = new URLSearchParams({ ...parameters, commandId: randomId() });
  const order = await panel.send('POST', `api/orders/${id}/${command}?${query}`);
  if (!order) {
    return;
  }
  latestOrder = id;
  const events = await request('GET', `api/orders/${id}/events`);
  if (events.ok) {
    panel.say(`Events of ${order.item} order ${id}: ${events.json.join(', ')}.`, 'good');
  } else {
    panel.say(`The ${order.item} order ${id} is ${order.status.toLowerCase()}. Its events cannot be read now.`, 'warn');
  }
  refresh();
}

for (const item of ITEMS) {
  $(`orders-${item}`).addEventListener('click', () => sendCommand(randomId(), 'place', { item }));
}

for (const command of ['ship', 'cancel']) {
  $(`orders-${command}`).addEventListener('click', () =>
    latestOrder ? sendCommand(latestOrder, command) : panel.say('Place an order first.', 'warn'));
}

$('orders-replay').addEventListener('click', async () => {
  if (await replay.send('POST', 'api/sales/replay')) {
    replay.say('Replay requested. The table switches when the new generation has caught up.', 'good');
    refresh();
  }
});

panel.say('Ship and Cancel apply to your latest order.');
