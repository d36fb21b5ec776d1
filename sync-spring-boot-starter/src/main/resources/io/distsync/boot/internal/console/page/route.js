// The query string holds the whole location, so every screen has a link. Unlike a fragment, a query survives a form login.

const NAMES = ['page', 'kind', 'id', 'filter', 'changes', 'profile', 'version'];

let listener = () => {};

export function currentRoute() {
  const query = new URLSearchParams(location.search);
  return Object.fromEntries(NAMES.filter((name) => query.has(name)).map((name) => [name, query.get(name)]));
}

export function href(route) {
  const isSet = ([name, value]) => value !== undefined && (value !== '' || name === 'id');
  return `?${new URLSearchParams(Object.entries(route).filter(isSet))}`;
}

/** Opens another screen. */
export function go(url) {
  history.pushState(null, '', url);
  listener({ isNewScreen: true });
}

/** Changes the filter of this screen, without an entry in the browser's history. */
export function refine(changes) {
  history.replaceState(null, '', href({ ...currentRoute(), ...changes }));
  listener({ isNewScreen: false });
}

export function onNavigation(newListener) {
  listener = newListener;
  addEventListener('popstate', () => listener({ isNewScreen: true }));
  addEventListener('click', (event) => {
    const link = event.target.closest('a[href^="?"]:not([target])');
    if (link && !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey)) {
      event.preventDefault();
      go(link.getAttribute('href'));
    }
  });
}
