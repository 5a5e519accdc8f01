// The messages that a group has failed on: waiting retries, and dead letters with their resend.

import {api, href} from './api.js';
import {badge, card, confirmation, h, heading, link, note, numbers, replace, silence, sumFigure, wide} from './dom.js';
import * as format from './format.js';

export const FAILED_COLUMNS = [
  wide(numbers('Waiting retries', 'waitingRetries')),
  numbers('Dead letters', 'deadLetters', (count, {name}) =>
    count > 0 ? link(href('resend', {group: name}), badge('bad', format.count(count))) : format.count(count)),
];

export const failedFigures = ({group, waitingRetries, deadLetters}, isPart) => [
  sumFigure(isPart, 'Waiting retries', format.count(waitingRetries)),
  sumFigure(isPart, 'Dead letters', format.count(deadLetters),
    deadLetters > 0 && link(href('resend', {group}), 'Show or resend')),
];

export async function resend({group}, status) {
  const answer = await api('group', {name: group});
  const {deadLetters, queues} = answer.result;
  const topic = '%DLQ%' + group;
  const hasTopic = deadLetters !== 0 || queues.some((queue) => queue.topic === topic);
  const title = deadLetters === null ? 'Dead letters' : format.plural(deadLetters, 'dead letter');
  const offer = card(title, hasTopic && link(href('messages', {topic}), 'Show the messages'), confirmation(status,
    `Only ${group} gets them again, the oldest first and with all its retries. They also stay in ${topic}.`,
    'Resend now', async () => replace(offer, ...outcome(group, await api('resend', {group}, 'POST'))),
    deadLetters !== 0));
  return [
    heading([link(href('groups'), 'Groups'), ' / ', link(href('group', {name: group}), group), ' / Dead letters']),
    silence(answer), offer,
  ];
}

function outcome(group, answer) {
  const {resent, tooLarge, remaining} = answer.result;
  return [silence(answer), card(`Resent ${format.plural(resent, 'dead letter')}`,
    link(href('group', {name: group}), 'Back to the group'),
    tooLarge > 0 && h('p.alert.mild', `Skipped ${format.count(tooLarge)}, whose length is above the broker's limit.`),
    remaining > 0 && note(`${format.count(remaining)} left: resend again from the page of the group.`))];
}
