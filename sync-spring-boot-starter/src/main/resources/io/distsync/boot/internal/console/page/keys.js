// Keyboard shortcuts. Every control also works with Tab and Enter.

import { closeDialog, isDialogOpen, openDialog } from './dialog.js';
import { h } from './dom.js';
import { button } from './widgets.js';

const click = (selector) => document.querySelector(selector)?.click();
const focus = (selector) => document.querySelector(selector)?.focus();

function moveRow(step) {
  const rows = [...document.querySelectorAll('main :is(tbody tr, .finding, .tile)')].filter((row) => row.querySelector('a, button'));
  const index = rows.findIndex((row) => row.contains(document.activeElement));
  rows[index < 0 ? 0 : index + step]?.querySelector('a, button').focus();
}

function moveSection(step) {
  const links = [...document.querySelectorAll('nav.sections a')];
  links.at((links.findIndex((link) => link.hasAttribute('aria-current')) + step) % links.length).click();
}

const SHORTCUTS = new Map([
  ['/', ['Search all kinds', () => focus('#search')]],
  ['f', ['Filter this list', () => focus('#filter')]],
  ['j', ['Next row', () => moveRow(1)]],
  ['k', ['Previous row', () => moveRow(-1)]],
  ['n', ['Next section', () => moveSection(1)]],
  ['b', ['Previous section', () => moveSection(-1)]],
  ['o', ['Overview', () => click('nav.sections a')]],
  ['r', ['Refresh now', () => dispatchEvent(new Event('changed'))]],
  ['p', ['Pause or resume live updates', () => click('#pause')]],
  ['?', ['Show the shortcuts', showShortcuts]],
]);

export function showShortcuts() {
  openDialog('Keyboard shortcuts', () => h('div.stack', {},
    h('dl.shortcuts', {}, [...SHORTCUTS].map(([key, [text]]) => [h('dt', {}, h('kbd', {}, key)), h('dd', {}, text)])),
    h('div.controls', {}, button('Close', closeDialog))));
}

addEventListener('keydown', (event) => {
  if (isDialogOpen() || event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.target.matches('input, textarea')) {
    if (event.key === 'Escape') document.querySelector('main').focus({ preventScroll: true });
  } else if (SHORTCUTS.has(event.key)) {
    event.preventDefault();
    SHORTCUTS.get(event.key)[1]();
  }
});
