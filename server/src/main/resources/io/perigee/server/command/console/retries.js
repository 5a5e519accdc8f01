// The messages that a group has failed on: waiting retries, and dead letters with their resend.

import {api, href} from './api.js';
import {badge, card, failure, figure, h, heading, link, note, numbers, silence, wide} from './dom.js';
import * as format from './format.js';

export const FAILED_COLUMNS = [
  wide(numbers('Waiting retries', 'waitingRetries')),
  numbers('Dead letters', 'deadLetters', (count, {name}) =>
    count > 0 ? link(href('resend', {group: name}), badge('bad', format.count(count))) : format.count(count)),
];

export const failedFigures = ({group, waitingRetries, deadLetters}) => [
  figure('Waiting retries', format.count(waitingRetries)),
  figure('Dead letters', format.count(deadLetters), deadLetters > 0 && link(href('resend', {group}), 'Show or resend')),
];

export async function resend({group}, status) {
  const answer = await api('group', {name: group});
  const {deadLetters, queues} = answer.result;
  const topic = '%DLQ%' + group;
  const hasTopic = deadLetters !== 0 || queues.some((queue) => queue.topic === topic);
  const apply = h('button.danger', {disabled: !status.mayWrite || deadLetters === 0}, 'Resend now');
  const title = deadLetters === null ? 'Dead letters' : format.plural(deadLetters, 'dead letter');
  const offer = card(title, hasTopic && link(href('messages', {topic}), 'Show the messages'), h('div.bar.pager',
    note(status.mayWrite ?
      `Only ${group} gets them again, the oldest first and with all its retries. They also stay in ${topic}.` :
      'Read-only. To resend, start the console with --allow-writes, and open the link that it prints.'), apply));
  apply.addEventListener('click', () => {
    apply.disabled = true;
    api('resend', {group}, 'POST').then(
      (done) => offer.replaceWith(...outcome(group, done)), (error) => offer.after(failure(error)));
  });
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
