// The operator's unsaved changes to a profile. A request contains only the keys that the operator has changed, so a masked value
// is never written back.

export const MASK = '******';

const REMOVED = Symbol('removed');
const drafts = new Map();

/** Returns the draft of a document's profile. It outlives the screen, so the operator can look elsewhere and return. */
export function draftOf(current) {
  if (!drafts.has(current.profile)) drafts.set(current.profile, new Draft());
  return drafts.get(current.profile).follow(current);
}

addEventListener('beforeunload', (event) => {
  if ([...drafts.values()].some((draft) => draft.keys().some((key) => draft.stateOf(key)))) event.preventDefault();
});

class Draft {
  #texts = new Map();
  #current;

  /** The document that the operator saw when the first change began. */
  #base;

  follow(current) {
    this.#current = current;
    if (this.#texts.size === 0) this.#base = current;
    return this;
  }

  get version() {
    return this.#base.version;
  }

  /** Moves the changes to the current document. An open field without a change must not restore its older value. */
  rebase() {
    this.keys().filter((key) => !this.stateOf(key)).forEach((key) => this.undo(key));
    this.#base = this.#current;
  }

  keys() {
    return [...this.#texts.keys()];
  }

  has(key) {
    return this.#texts.has(key);
  }

  isEditing(key) {
    return typeof this.#texts.get(key) === 'string';
  }

  textOf(key) {
    return this.#texts.get(key);
  }

  edit(key) {
    this.set(key, this.#initialText(key) ?? '');
  }

  set(key, text) {
    this.#texts.set(key, text);
  }

  remove(key) {
    this.#texts.set(key, REMOVED);
  }

  undo(key) {
    this.#texts.delete(key);
  }

  clear() {
    this.#texts.clear();
  }

  /** Returns `added`, `changed` or `removed`, or null if the key stays as it is. */
  stateOf(key) {
    const text = this.#texts.get(key);
    if (text === undefined || text === this.#initialText(key)) return null;
    if (text === REMOVED) return 'removed';
    return Object.hasOwn(this.#base.values, key) ? 'changed' : 'added';
  }

  #initialText(key) {
    if (!Object.hasOwn(this.#base.values, key)) return undefined;
    return this.#base.values[key] === MASK ? '' : this.#base.values[key];
  }

  request() {
    const changed = this.keys().filter((key) => this.stateOf(key));
    const set = changed.filter((key) => this.isEditing(key)).map((key) => [key, this.textOf(key)]);
    const remove = changed.filter((key) => !this.isEditing(key));
    return {
      expectedVersion: this.version,
      set: set.length > 0 ? Object.fromEntries(set) : undefined,
      remove: remove.length > 0 ? remove : undefined,
    };
  }
}
