// The reset of a group's offsets: a preview, and the confirmation of exactly its offsets.

import {api, href} from './api.js';
import {
  asOf, badge, brokerColumn, card, column, confirmation, failure, field, h, heading, isPartial, link, names, note,
  numbers, silence, table, wide,
} from './dom.js';
import * as format from './format.js';

export async function reset({group, topic = '', to = ''}, status) {
  const parameters = {group, topic, to};
  const outcome = h('div.alerts', Boolean(topic && to) &&
    await api('reset', parameters).then((answer) => preview(answer, parameters, status), failure));
  const form = h('form.card', h('input', {type: 'hidden', name: 'group', value: group}),
    field('Topic', h('input', {name: 'topic', value: topic, required: true})),
    field('To: earliest, latest, an offset or a time (UTC)', h('input', {
      name: 'to', value: to, required: true, list: 'targets', placeholder: format.instant(Date.now()),
    })),
    h('datalist', {id: 'targets'}, ['earliest', 'latest', '-5m'].map((value) => h('option', {value}))),
    h('button', 'Preview'));
  form.addEventListener('input', () => outcome.replaceChildren(note('A reset needs a preview of these fields.')));
  return [
    heading([link(href('groups'), 'Groups'), ' / ', link(href('group', {name: group}), group), ' / Reset offsets']),
    form, outcome,
  ];
}

/** Messages that retention has removed are not skipped. In a queue without an offset, the group has read nothing. */
function withEffect(row) {
  const {committedOffset, minOffset, newOffset, newLag} = row;
  const isFirst = committedOffset === undefined;
  const change = newOffset - Math.max(minOffset, committedOffset ?? 0);
  return {...row, isFirst, rereads: Math.max(0, -change), skips: Math.max(0, change), starts: isFirst ? newLag : 0};
}

const effect = (_, {isFirst, rereads, skips, starts}) => [
  isFirst && [badge('info', 'starts with ' + format.count(starts)), ' '],
  rereads > 0 && badge('info', 'rereads ' + format.count(rereads)),
  skips > 0 && badge('bad', 'skips ' + format.count(skips)), !isFirst && rereads + skips === 0 && 'none',
];

function preview(answer, {group, topic}, status) {
  const queues = answer.result.filter(({queue}) => queue !== undefined).map(withEffect);
  const unknown = answer.result.filter(({queue}) => queue === undefined).map(({broker}) => broker);
  const offsets = queues.flatMap((queue) => queue.offsets ?? []).join(',');
  const amount = (key) => {
    const sum = queues.reduce((total, queue) => total + queue[key], 0);
    return sum === 0 ? 'no message' : 'up to ' + format.plural(sum, 'message');
  };
  const reads = [queues.some(({isFirst}) => !isFirst) && 'reread ' + amount('rereads'),
    queues.some(({isFirst}) => isFirst) && `start with ${amount('starts')} to read`].filter(Boolean).join(', ');
  const apply = async () => {
    await api('reset', {group, topic, offsets}, 'POST');
    location.assign(href('group', {name: group}));
  };
  return [silence(answer),
    unknown.length > 0 && h('p.alert.mild',
      `The group has never connected to ${unknown.join(', ')}. The reset and its counts leave those queues out.`),
    card(`The group will ${reads} and skip ${amount('skips')}`, asOf(answer),
      note('These are counts of all stored messages. A group with a tag, key or SQL filter gets only its matches.'),
      table([brokerColumn(queues), column('Queue', 'queue'), wide(numbers('Committed', 'committedOffset')),
        numbers('New offset', 'newOffset'), wide(numbers('New lag', 'newLag')), names('Effect', 'skips', effect),
      ], queues),
      confirmation(status, `Moves ${group} to these offsets of ${topic}. Running members continue there at once.`,
        'Reset now', apply, !isPartial(answer)))];
}
