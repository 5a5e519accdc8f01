// The live tables of a topic's last values and of its waiting delayed messages.

import {api, href, hrefWith} from './api.js';
import {brokerColumn, card, column, failure, h, heading, link, note, numbers, silence, table, wide} from './dom.js';
import * as format from './format.js';
import {bodyOf} from './messages.js';

const clipped = (...children) => h('span.clipped', ...children);
const userText = (text) => clipped({title: format.printable(text)}, format.printable(text));

const messageColumns = (rows) => [
  column('Key', 'key', userText), wide(column('Tag', 'tag', userText)),
  column('Body', 'bodyBase64', (base64, row) => clipped(bodyOf(row).preview)),
  wide(numbers('Length', 'length', format.bytes)), brokerColumn(rows), wide(numbers('Queue', 'queue')),
];

/** A failure takes the place of the table only, so that the search can be corrected. */
function view(resource, title, render) {
  return async ({topic, search = '', time}) => [
    heading([link(href('topics'), 'Topics'), ' / ', link(href('topic', {name: topic}), topic), ' / ' + title],
      h('input', {type: 'search', name: 'search', value: search, placeholder: 'Key contains  /', 'aria-label': 'Key'})),
    await api(resource, {topic, search, time})
      .then((answer) => [silence(answer), render(answer, {topic, search, time})], failure),
  ];
}

export const values = view('values', 'Last values', ({result: {rows, found}, asOfMs}, {topic, search}) => card(
  (rows.length < found ? `The first ${rows.length} of ` : '') + format.plural(found, 'key'),
  rows.length < found && note('Search to see the others.'),
  table([
    ...messageColumns(rows),
    wide(numbers('Offset', 'offset', (offset, {broker, queue}) =>
      link(href('messages', {topic, broker, queue, offset, count: 1}), format.count(offset)))),
    numbers('Age', 'storeTimestampMs', (storedMs) => format.millis(Math.max(0, asOfMs - storedMs))),
  ], rows, search ? 'No key matches.' : 'No key has a value.')));

export const delayed = view('delayed', 'Delayed messages', ({result, asOfMs}, {search, time}) => {
  const {rows, nextDueTimestampMs: nextMs} = result;
  const isPart = Boolean(time) || nextMs !== null;
  return card(format.plural(rows.length, 'waiting message') + (isPart ? ' on this page' : ''), null,
    table([
      numbers('Due in', 'dueTimestampMs', (dueMs) => format.millis(Math.max(0, dueMs - asOfMs))),
      wide(column('Due (UTC)', 'dueTimestampMs', format.instant)), ...messageColumns(rows),
    ], rows, search || isPart ? 'No message matches.' : 'No message waits.'),
    isPart && steps(time, nextMs));
});

/** Pages start at a time, so the next one skips the rest of a millisecond that fills a whole page. */
function steps(time, nextMs) {
  const isCrowded = nextMs === Number(time);
  return h('div.bar.pager',
    note(nextMs === null ? 'No later message matches.' : `The search stopped at ${format.instant(nextMs)}.`,
      isCrowded && ' Further messages of that millisecond are left out: search by key.'),
    h('div.tools', h('a.button', {href: Boolean(time) && hrefWith({time: ''})}, 'First'),
      h('a.button', {href: nextMs !== null && hrefWith({time: isCrowded ? nextMs + 1 : nextMs})}, 'Later')));
}
