// Starts the console: chooses the screen for the URL, keeps its data current, and draws it inside the frame.
//
// A screen is a function from a route to an object with a `title`, the `readings()` that it needs, and a `view()`.

import { deployment, isExposed } from './api.js';
import { backupScreen } from './backup.js';
import { configScreen } from './config.js';
import { dismissGoodNews } from './dialog.js';
import { onRedraw, redraw, render } from './dom.js';
import { frame } from './frame.js';
import { listScreen } from './list.js';
import { Poller } from './live.js';
import { status } from './node.js';
import { overviewScreen } from './overview.js';
import { resourceScreen } from './resource.js';
import { currentRoute, onNavigation } from './route.js';
import { searchScreen } from './search.js';
import { empty, endpointOffNotice, heading } from './widgets.js';

const statusPoller = new Poller(() => [status]);
let route = currentRoute();
let screen = null;
let poller = null;

/** The screen before the change of its filter. It stays until the new one has its data, so the filter's field keeps the focus. */
let unfiltered = null;
let kindsOfScreen;
let wasCutOff = false;

function chooseScreen() {
  const plain = (title, content) => ({ title, readings: () => [], view: () => [heading(title), content] });
  if (route.page === 'config') return configScreen(route);
  if (route.page === 'backup') return backupScreen(route);
  if (!isExposed('syncadmin')) return plain('Inventory', endpointOffNotice('syncadmin'));
  if (route.page === 'search') return searchScreen(route);
  if (route.kind === undefined) return overviewScreen(route);
  if (!status.value.kinds.includes(route.kind)) return plain('Not found', empty(`This node has no kind named “${route.kind}”.`));
  return route.id === undefined ? listScreen(route) : resourceScreen(route);
}

function openScreen() {
  poller?.stop();
  kindsOfScreen = String(status.value.kinds);
  const opened = chooseScreen();
  screen = opened;
  poller = new Poller(() => opened.readings());
  poller.refresh();
  requestAnimationFrame(revealSection);
}

/** On a phone, the navigation scrolls sideways. */
function revealSection() {
  const link = document.querySelector('nav.sections [aria-current]');
  if (link) link.parentElement.scrollLeft = link.offsetLeft - (innerWidth - link.offsetWidth) / 2;
}

function refresh() {
  statusPoller.refresh();
  poller?.refresh();
  redraw();
}

function togglePause() {
  Poller.isPaused = !Poller.isPaused;
  if (Poller.isPaused) redraw();
  else refresh();
}

/** The failures on the screen are outdated as soon as the node or its store is back. */
function refreshAfterOutage() {
  const isCutOff = Boolean(status.failure || status.value?.unreachableSince);
  if (wasCutOff && !isCutOff) poller?.refresh();
  wasCutOff = isCutOff;
}

onRedraw(() => {
  refreshAfterOutage();
  if (status.value && String(status.value.kinds) !== kindsOfScreen) openScreen();
  if (screen?.readings().every(({ time, failure }) => time || failure)) unfiltered = null;
  document.title = [screen?.title, deployment(), 'distsync console'].filter(Boolean).join(' · ');
  const pollers = [statusPoller, poller].filter(Boolean);
  render(document.getElementById('app'), frame({ route, screen: unfiltered ?? screen, pollers, togglePause }));
});

onNavigation(({ isNewScreen }) => {
  route = currentRoute();
  unfiltered = isNewScreen ? null : unfiltered ?? screen;
  if (status.value) openScreen();
  dismissGoodNews();
  if (isNewScreen) document.activeElement.blur();
  redraw();
  if (isNewScreen) {
    document.querySelector('main').focus();
    scrollTo(0, 0);
  }
});

addEventListener('changed', refresh);
matchMedia('(max-width: 760px)').addEventListener('change', revealSection);
document.addEventListener('visibilitychange', () => document.hidden || Poller.isPaused || refresh());
setInterval(() => document.hidden || redraw(), 1_000); // Ages and the mark for stale data depend on the time.
refresh();
