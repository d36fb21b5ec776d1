// The parts around every screen: the header, the navigation, and the notices that concern the whole page.

import { deployment, session } from './api.js';
import { h } from './dom.js';
import { duration } from './format.js';
import { showShortcuts } from './keys.js';
import { inDisplayOrder, kindOf } from './kinds.js';
import { Poller } from './live.js';
import { status } from './node.js';
import { go, href } from './route.js';
import { button, empty, notice, pill, sentence, signIn } from './widgets.js';

const ICON = new URL('icon.svg', import.meta.url).href;

export function frame({ route, screen, pollers, togglePause }) {
  const isLate = !Poller.isPaused && pollers.some((poller) => poller.isLate);
  return [
    button('Skip to the content', () => document.querySelector('main').focus(), { id: 'skip' }),
    h('header', {},
      h('a.brand', { href: href({}) }, h('img', { src: ICON, alt: '' }), 'distsync'),
      h('strong', { id: 'deployment', title: 'The application and its profiles' }, deployment()),
      searchBox(route),
      h('div.controls', {},
        freshness(pollers, isLate),
        h('button', { id: 'pause', type: 'button', onclick: togglePause }, Poller.isPaused ? 'Resume' : 'Pause', h('span', {}, ' updates')))),
    h('aside', {}, navigation(route), identity()),
    h('main.stack', { tabindex: -1 },
      h('div.alerts', { role: 'alert' }, alerts(route, isLate)),
      h('div.stack', { key: href({ ...route, filter: '' }), 'data-stale': isLate || Boolean(status.failure) },
        screen ? viewOf(screen) : !status.failure && empty('Reading…'))),
  ];
}

/** Unexpected data must not freeze the page, which would then show old values as current. */
function viewOf(screen) {
  try {
    return screen.view();
  } catch (error) {
    return notice('bad', 'The console cannot show this response.', String(error));
  }
}

function searchBox(route) {
  const onsubmit = (event) => {
    event.preventDefault();
    go(href({ page: 'search', filter: event.target.elements.search.value }));
  };
  return h('form', { role: 'search', onsubmit }, h('input', {
    id: 'search', type: 'search', 'aria-label': 'Search all kinds', placeholder: 'Search locks, jobs, topics…  ( / )',
    value: route.page === 'search' ? route.filter : '',
    required: true, maxlength: 1024, autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false',
  }));
}

function freshness(pollers, isLate) {
  const readings = pollers.flatMap((poller) => poller.readings);
  const oldest = Math.min(...readings.map((reading) => reading.time ?? Infinity));
  const age = Number.isFinite(oldest) && h('span.hint', {}, `${duration(Math.max(1_000, Date.now() - oldest))} old`);
  const state = () => {
    if (isLate || readings.some((reading) => reading.failure)) return pill('bad', 'Stale');
    if (status.value?.unreachableSince) return pill('bad', 'No store');
    if (Poller.isPaused) return pill('warn', 'Paused');
    return readings.every((reading) => reading.time) ? pill('good', 'Live') : pill('idle', 'Reading');
  };
  return [age, h('span', { id: 'freshness' }, state())];
}

function navigation(route) {
  const link = (title, target) => h('a', {
    key: title, href: href(target), 'aria-current': route.page === target.page && route.kind === target.kind && 'page',
  }, title);
  return h('nav.sections', { 'aria-label': 'Sections' },
    link('Overview', {}),
    inDisplayOrder(status.value?.kinds ?? []).map((kind) => link(kindOf(kind).title, { kind })),
    link('Configuration', { page: 'config' }),
    link('Backup', { page: 'backup' }));
}

function identity() {
  const { node, mode, release } = status.value ?? {};
  return h('div.identity', {},
    h('dl', {}, Object.entries({ Node: node, Mode: mode, Release: release, User: session.user })
      .filter(([, text]) => text).map(([name, text]) => [h('dt', {}, name), h('dd', {}, text)])),
    button('Keyboard shortcuts', showShortcuts));
}

/** The text of an alert must not change each second, because a screen reader repeats it. */
function alerts(route, isLate) {
  const { failure, value } = status;
  if (failure?.status === 401) return notice('bad', 'Your session has ended.', signIn(), '. This page then continues.');
  if (failure) {
    return notice('bad', 'The status of the node cannot be read.', sentence(failure.message), value && ' The data on this page is stale.');
  }
  return [
    value?.unreachableSince && (route.kind || route.page)
      && notice('bad', 'The store is unreachable from this node.', 'Reads and actions may fail.'),
    value?.health?.loss && value.health.loss.level !== 'UP' && route.kind !== 'losses' && (route.kind || route.page)
      && notice('bad', 'The store has lost data.', h('a', { href: href({ kind: 'losses', id: 'store' }) }, 'Review the loss')),
    isLate && notice('warn', 'The data on this page is stale.', 'The console is waiting for the node.'),
  ];
}
