// The live tables of a topic's last values and of its waiting delayed messages.

import {api, href, offsetHref} from './api.js';
import {
  brokerColumn, card, column, failure, h, heading, link, note, numbers, silence, step, table, wide,
} from './dom.js';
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
  return async ({topic, search = '', time, after}) => [
    heading([link(href('topics'), 'Topics'), ' / ', link(href('topic', {name: topic}), topic), ' / ' + title],
      h('input', {type: 'search', name: 'search', value: search, placeholder: 'Key contains  /', 'aria-label': 'Key'})),
    await api(resource, {topic, search, time, after})
      .then((answer) => [silence(answer), render(answer, {topic, search, time, after})], failure),
  ];
}

export const values = view('values', 'Last values', ({result: {rows, found}, asOfMs}, {topic, search}) => card(
  (rows.length < found ? `The first ${rows.length} of ` : '') + format.plural(found, 'key'),
  rows.length < found && note('Search to see the others.'),
  table([
    ...messageColumns(rows),
    wide(numbers('Offset', 'offset', (offset, {broker, queue}) =>
      link(offsetHref({topic, broker, queue, offset}, 1), format.count(offset)))),
    numbers('Age', 'storeTimestampMs', (storedMs) => format.millis(Math.max(0, asOfMs - storedMs))),
  ], rows, search ? 'No key matches.' : 'No key has a value.')));

export const delayed = view('delayed', 'Delayed messages', ({result, asOfMs}, {search, time, after}) => {
  const {rows} = result;
  const isLater = Boolean(time || after);
  const isPart = isLater || result.after !== null;
  return card(format.plural(rows.length, 'waiting message') + (isPart ? ' on this page' : ''), null,
    table([
      numbers('Due in', 'dueTimestampMs', (dueMs) => format.millis(Math.max(0, dueMs - asOfMs))),
      wide(column('Due (UTC)', 'dueTimestampMs', format.instant)), ...messageColumns(rows),
    ], rows, search || isPart ? `No message matches${isPart ? ' on this page' : ''}.` : 'No message waits.'),
    isPart && steps(result, isLater));
});

function steps({after, crowded, nextDueTimestampMs: nextMs}, isLater) {
  return h('div.bar.pager',
    note(after === null ? 'No later message matches.' : `The next page starts at ${format.instant(nextMs)}.`,
      crowded && ' Further messages of the millisecond before are left out: a broker has too many to search.'),
    h('div.tools', step('First', isLater && {time: '', after: ''}), step('Later', after && {time: '', after})));
}
