// The panel for joined commits: an order whose row, event and stock change together. The other modes show only a hint.
import { $, addPanel, integers, pill, row, setText } from './panel.js';

const panel = addPanel({
  id: 'checkout',
  title: 'An order in one transaction',
  wide: true,
  markup: '<p id="checkout-hint" class="hint"></p>',
});

const SHOP = `
  <form id="checkout-form" novalidate>
    <div class="columns">
      <div class="field">
        <label for="checkout-customer">Customer</label>
        <input id="checkout-customer" autocomplete="off" maxlength="40" value="Ada">
      </div>
      <div class="field">
        <label for="checkout-quantity">Bags of coffee</label>
        <input id="checkout-quantity" inputmode="numeric" autocomplete="off" value="2">
      </div>
    </div>
    <div class="actions">
      <button id="checkout-place" class="button primary" type="submit">Place the order</button>
      <button id="checkout-decline" class="button danger" type="button">Fail the payment</button>
      <button id="checkout-exceed" class="button danger" type="button">Exceed the stock</button>
      <button id="checkout-deliver" class="button" type="button">Deliver 10 bags</button>
    </div>
    <p id="checkout-message" class="reply" role="status"></p>
  </form>
  <dl class="figures">
    <div><dt>Rows</dt><dd id="checkout-row-count">–</dd></div>
    <div><dt>Events</dt><dd id="checkout-event-count">–</dd></div>
    <div><dt>Bags in stock</dt><dd id="checkout-stock">–</dd></div>
  </dl>
  <p class="result"><span id="checkout-verdict" class="pill">–</span> <span id="checkout-balance"></span></p>
  <div class="columns">
    <table aria-label="Latest rows">
      <thead><tr><th scope="col">Row</th><th scope="col">Customer</th><th scope="col">Bags</th></tr></thead>
      <tbody id="checkout-rows"></tbody>
    </table>
    <table aria-label="Latest events">
      <thead><tr><th scope="col">Event</th><th scope="col">Content</th><th scope="col">Bags</th></tr></thead>
      <tbody id="checkout-events"></tbody>
    </table>
  </div>`;

let available = 0n;

const refresh = panel.poll('api/checkout', ({ ledger }) => {
  if (!ledger) {
    setText($('checkout-hint'), 'In PostgreSQL mode, the row, the event and the stock of an order commit together. Run mvn -Pcluster -Dmode=postgres to see it.');
    return;
  }
  if (!$('checkout-form')) {
    openShop();
  }
  draw(ledger);
});

function openShop() {
  setText($('checkout-hint'), 'An order inserts a row, appends an event, reduces the shared stock and then collects the payment.');
  panel.card.insertAdjacentHTML('beforeend', SHOP);
  $('checkout-form').addEventListener('submit', (event) => {
    event.preventDefault();
    place();
  });
  $('checkout-decline').addEventListener('click', () => place({ payment: 'DECLINED' }));
  $('checkout-exceed').addEventListener('click', () => place({ quantity: available + 100n }));
  $('checkout-deliver').addEventListener('click', () => change('deliveries', () => 'Delivered 10 bags.'));
}

function draw({ totals, rows, events, stock }) {
  available = BigInt(stock.available);
  const eventCount = events.at(-1)?.number ?? 0;
  const sold = BigInt(stock.delivered) - available;
  const agree = totals.orders === eventCount && BigInt(totals.quantity) === sold;
  setText($('checkout-row-count'), integers.format(totals.orders));
  setText($('checkout-event-count'), integers.format(eventCount));
  setText($('checkout-stock'), integers.format(available));
  pill($('checkout-verdict'), agree ? 'all agree' : 'mismatch', agree ? 'good' : 'bad');
  setText($('checkout-balance'), `Bags in all rows: ${integers.format(totals.quantity)}. Bags taken from the stock: ${integers.format(sold)}.`);
  $('checkout-rows').replaceChildren(...rows.map(({ id, customer, quantity }) => row(`order ${id}`, customer, quantity)).reverse());
  $('checkout-events').replaceChildren(...events.map(({ number, data }) => row(number, `order ${data.orderId} placed`, data.quantity)).reverse());
}

function place(overrides) {
  const query = new URLSearchParams({ customer: $('checkout-customer').value, quantity: $('checkout-quantity').value, ...overrides });
  change(`orders?${query}`, ({ id }) => `Committed the row, the event and the stock of order ${id}.`);
}

async function change(path, describe) {
  const result = await panel.send('POST', `api/checkout/${path}`);
  if (result) {
    panel.say(describe(result), 'good');
  }
  refresh();
}
