// Builds and updates elements. Data becomes text nodes and attribute values only, never markup.

import {hrefWith, route} from './api.js';
import * as format from './format.js';

const SVG_TAGS = new Set(['svg', 'path', 'line', 'text']);
const FOCUSABLE = 'a[href], button:enabled, input:not([type=hidden]), select, summary, [tabindex="0"]';

/** Creates an element from 'tag.class.class', optional attributes, and children. False and null are left out. */
export function h(selector, ...children) {
  const [tag, ...classes] = selector.split('.');
  const element = SVG_TAGS.has(tag) ?
    document.createElementNS('http://www.w3.org/2000/svg', tag) : document.createElement(tag);
  const isGiven = (value) => value !== undefined && value !== null && value !== false;
  if (children[0]?.constructor === Object) {
    Object.entries(children.shift()).filter(([, value]) => isGiven(value))
      .forEach(([name, value]) => element.setAttribute(name, value));
  }
  classes.filter(Boolean).forEach((name) => element.classList.add(name));
  element.append(...children.flat(Infinity).filter(isGiven));
  return element;
}

/** Gives an element the children of another one. Equal nodes stay, and with them focus, selection and scrolling. */
export function patch(shown, next) {
  const children = [...next.childNodes];
  children.forEach((child, i) => {
    const old = shown.childNodes[i];
    if (!old) {
      shown.append(child);
    } else if (old.nodeName !== child.nodeName) {
      old.replaceWith(child);
    } else if (child.nodeType === Node.TEXT_NODE) {
      if (old.data !== child.data) {
        old.data = child.data;
      }
    } else {
      patchAttributes(old, child);
      patch(old, child);
    }
  });
  [...shown.childNodes].slice(children.length).forEach((old) => old.remove());
}

function patchAttributes(shown, next) {
  shown.getAttributeNames().filter((name) => !next.hasAttribute(name)).forEach((name) => shown.removeAttribute(name));
  [...next.attributes].filter(({name, value}) => shown.getAttribute(name) !== value)
    .forEach(({name, value}) => shown.setAttribute(name, value));
  if (shown.nodeName === 'INPUT' && shown !== document.activeElement) {
    shown.value = next.value;
  }
}

/** Makes a change to an area. A lost focus goes to the control with the same name or text, or else to a neighbour. */
export function keepFocus(area, change) {
  const focused = document.activeElement;
  const controls = () => [...area.querySelectorAll(FOCUSABLE)].filter((control) => control.offsetParent);
  const identity = (control) => control.nodeName + (control.name || control.textContent);
  const index = area.contains(focused) ? controls().indexOf(focused) : -1;
  const wanted = index >= 0 && identity(focused);
  change();
  if (wanted && !(focused.isConnected && focused.matches(FOCUSABLE) && identity(focused) === wanted)) {
    const harmless = controls().filter((control) => !control.matches('.danger'));
    const next = harmless.find((control) => identity(control) === wanted) ?? harmless[index] ?? harmless.at(-1);
    next?.focus({preventScroll: true});
    if (next?.selectionStart === 0) {
      next.setSelectionRange(next.value.length, next.value.length);
    }
  }
}

export const replace = (old, ...nodes) => keepFocus(old.closest('main') ?? old, () => old.replaceWith(...nodes));

/** Runs a request unless the button's last one still runs. A disabled button would lose the focus. */
export async function press(button, request) {
  if (button.ariaDisabled !== 'true') {
    button.ariaDisabled = true;
    await request().finally(() => button.ariaDisabled = false);
  }
}

export const READ_ONLY = 'The console is read-only. To make changes, start it with --allow-writes.';

/** The consequence of a change, and the button that makes it. */
export function confirmation(status, sentence, label, apply, isPossible = true) {
  const button = h('button.danger', {disabled: !status.mayWrite || !isPossible}, label);
  const problem = h('div');
  button.addEventListener('click', () =>
    press(button, () => apply().catch((error) => problem.replaceChildren(failure(error)))));
  return h('div', h('div.bar.pager', note(status.mayWrite ? sentence : READ_ONLY), button), problem);
}

/** Marks an element as old, or as lacking a broker. */
export function staleIf(isStale, element) {
  element.classList.toggle('stale', Boolean(isStale));
  return element;
}

export const link = (address, ...children) => h('a', {href: address}, ...children);
export const badge = (kind, text) => h('span.badge.' + kind, text);
export const note = (...children) => h('p.note', ...children);
export const card = (title, tools, ...children) => h('section.card', h('div.bar', h('h2', title), tools), ...children);
export const heading = (title, ...tools) => h('div.bar.heading', h('h1', {tabindex: -1}, title), h('div.tools', tools));
export const field = (label, control) => h('label', h('span', label), control);

export const figure = (label, value, ...children) =>
  h('section.card.figure', h('span.label', label), h('strong', value), ...children);

/** A sum that lacks a broker is grey, and a lower bound. */
export const sumFigure = (isPart, label, value, ...children) =>
  staleIf(isPart, figure(label, [isPart && '≥ ', value], ...children));

export function failure({code, message, hint}) {
  return h('p.alert', {role: 'alert'},
    h('b', message.charAt(0).toUpperCase() + message.slice(1) + '.'), ' ', hint, ' ', code && h('code', code));
}

export const isPartial = ({silent, errors}) => silent.length + errors.length > 0;
export const asOf = ({asOfMs}) => note(`as of ${format.clock(asOfMs)} UTC`);

/** Warns that the result of a request to the brokers lacks some of them. */
export const silence = ({silent, errors}) => h('div.alerts', errors.map((message) => failure({message})),
  silent.length > 0 && failure({message: `this view lacks ${silent.join(', ')}, which did not answer`}));

/** Links that set a parameter of the view; options are pairs of value and label. */
export function choice(name, current, options) {
  return h('div.choice', options.map(([value, label]) =>
    h('a', {href: hrefWith({[name]: value}), 'aria-current': String(value) === String(current)}, label)));
}

export const rangeChoice = (seconds) => choice('seconds', seconds, [[60, '1 min'], [300, '5 min'], [3600, '1 h']]);

/** A column of text, and one of numbers. A cell is computed from its value and its row. */
export const column = (head, key, cell = format.text) => ({head, key, cell, classes: ''});
export const numbers = (head, key, cell = format.count) => ({head, key, cell, classes: '.number'});

/** A column of names, which wrap instead of pushing the other columns out of view. */
export const names = (head, key, cell = format.text) => ({head, key, cell, classes: '.name'});

/** A column that narrow screens leave out. */
export const wide = (shown) => ({...shown, classes: shown.classes + '.wide'});

/** With a sort order, the heads are links that change it. */
export function table(columns, rows, empty, sort) {
  const shown = columns.filter(Boolean);
  const head = ({head: title, key, classes}) => {
    const [first, second] = classes.includes('number') ? ['-' + key, key] : [key, '-' + key];
    const direction = sort === key ? 'ascending' : sort === '-' + key && 'descending';
    return h('th' + classes, {'aria-sort': direction},
      sort ? link(hrefWith({sort: sort === first ? second : first, skip: ''}), title) : title);
  };
  return rows.length === 0 ? h('p.empty', empty) : h('div.scroll', h('table',
    h('thead', h('tr', shown.map(head))),
    h('tbody', rows.map((row) => h(row.stale ? 'tr.stale' : 'tr',
      shown.map(({key, cell, classes}) =>
        h('td' + classes, row.stale && typeof row[key] === 'number' && '≥ ', cell(row[key], row))))))));
}

export const PAGE_LENGTH = 50;

/** A link to another page of the view, which is disabled without changes to the parameters. */
export const step = (label, changes) => h('a.button', {href: Boolean(changes) && hrefWith(changes)}, label);

export function pager(skip, shown, found) {
  return (skip > 0 || shown < found) && h('div.bar.pager',
    note(`${format.count(Math.min(skip + 1, found))} to ${format.count(Math.min(skip + shown, found))} ` +
      `of ${format.count(found)}`),
    h('div.tools', step('Previous', skip > 0 && {skip: Math.max(0, Math.min(skip, found) - PAGE_LENGTH)}),
      step('Next', skip + shown < found && {skip: skip + shown})));
}

/** A table of rows that the page has all of, in pages. */
export function pagedTable(columns, rows, empty) {
  const skip = Number(route().parameters.skip) || 0;
  const shown = rows.slice(skip, skip + PAGE_LENGTH);
  return [table(columns, shown, empty), pager(skip, shown.length, rows.length)];
}

/** The column of the broker, if the rows are of several. */
export const brokerColumn = (rows) => rows.some((row) => row.broker !== rows[0].broker) && names('Broker', 'broker');
