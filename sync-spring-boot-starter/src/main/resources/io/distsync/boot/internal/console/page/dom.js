// Describes elements, and updates the document to match. An element that stays is changed in place, so it keeps its focus,
// selection and scroll position. A string always becomes a text node. No code of the console parses markup.

const SVG = 'http://www.w3.org/2000/svg';
const descriptions = new WeakMap();

/** Describes an element. The tag may have classes, as in `p.hint`. The property `key` identifies an element among its siblings. */
export function h(selector, properties, ...children) {
  const [tag, ...classes] = selector.split('.');
  const { key = '', ...attributes } = properties ?? {};
  if (classes.length > 0) attributes.class = classes.join(' ');
  return { tag, identity: `${selector} ${key}`, attributes, children };
}

/** Makes the children of an element match the descriptions. Nested arrays are flattened, and absent values are dropped. */
export function render(parent, children) {
  const wanted = [children].flat(Infinity).filter((child) => child || child === 0)
    .map((child) => (typeof child === 'object' ? child : { identity: 'text', text: String(child) }));
  const existing = groupByIdentity(parent.childNodes);
  const nodes = wanted.map((child) => existing.get(child.identity)?.shift() ?? create(parent, child));
  [...existing.values()].flat().forEach((node) => node.remove());
  let position = parent.firstChild;
  nodes.forEach((node, index) => {
    update(node, wanted[index]);
    if (node === position) position = node.nextSibling;
    else place(parent, node, position);
  });
}

function groupByIdentity(nodes) {
  const groups = new Map();
  for (const node of nodes) {
    const identity = descriptions.get(node)?.identity;
    if (!groups.has(identity)) groups.set(identity, []);
    groups.get(identity).push(node);
  }
  return groups;
}

function create(parent, { tag }) {
  if (!tag) return document.createTextNode('');
  return tag === 'svg' || parent.namespaceURI === SVG ? document.createElementNS(SVG, tag) : document.createElement(tag);
}

/** A moved element loses the focus. */
function place(parent, node, position) {
  const focused = document.activeElement;
  parent.insertBefore(node, position);
  if (node.contains(focused)) focused.focus({ preventScroll: true });
}

function update(node, description) {
  const before = descriptions.get(node)?.attributes ?? {};
  descriptions.set(node, description);
  if (!description.tag) {
    if (node.data !== description.text) node.data = description.text;
    return;
  }
  for (const name of Object.keys({ ...before, ...description.attributes })) {
    if (before[name] !== description.attributes[name]) assign(node, name, description.attributes[name]);
  }
  render(node, description.children);
}

function assign(element, name, value) {
  if (name.startsWith('on')) {
    element[name] = value;
  } else if (name === 'style') {
    // The content security policy forbids the attribute, but allows the object model.
    Object.entries(value ?? {}).forEach(([property, text]) => element.style.setProperty(property, text));
  } else if (name === 'value') {
    if (element !== document.activeElement) element.value = value ?? '';
  } else if (value === undefined || value === null || value === false) {
    element.removeAttribute(name);
  } else {
    element.setAttribute(name, value === true ? '' : value);
  }
}

const painters = [];

export function onRedraw(painter) {
  painters.push(painter);
}

/** Brings the whole page up to date with the state. */
export function redraw() {
  painters.forEach((painter) => painter());
}
