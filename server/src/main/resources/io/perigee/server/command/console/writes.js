// The forms that create a topic and send a test message.

import {api, href, offsetHref} from './api.js';
import {
  READ_ONLY, card, confirmation, failure, field, h, heading, isPartial, keepFocus, link, note, press,
} from './dom.js';

/**
 * A form that posts its fields, and shows the outcome. Other forms put theirs into the address. The function that
 * posts gets the fields, and a function that replaces the outcome.
 */
function postForm(status, label, fields, post) {
  const apply = h('button', {disabled: !status.mayWrite}, label);
  const outcome = h('div');
  const form = h('form.card', fields, apply);
  const show = (...nodes) => keepFocus(form.closest('main') ?? form, () => outcome.replaceChildren(...nodes));
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    event.stopPropagation();
    press(apply, () => post(Object.fromEntries(new FormData(form)), show).catch((error) => show(failure(error))));
  });
  // A question is about the fields as they were.
  form.addEventListener('input', () => outcome.querySelector('.danger') && show());
  return [form, outcome, !status.mayWrite && note(READ_ONLY)];
}

export function create(_, status) {
  return [
    heading([link(href('topics'), 'Topics'), ' / New topic']),
    postForm(status, 'Create', [
      field('Name', h('input', {name: 'name', required: true})),
      field('Queues at each broker', h('input', {name: 'queues', type: 'number', value: 4, min: 1, required: true})),
    ], async (fields, show) => {
      const {topic, created} = (await api('topic', fields, 'POST')).result;
      show(note(created ? 'Created ' : 'Exists already: ', link(href('topic', {name: topic}), topic)));
    }),
  ];
}

export function send({topic = ''}, status) {
  return [
    heading([link(href('topics'), 'Topics'), ' / ', link(href('topic', {name: topic}), topic), ' / Test message']),
    postForm(status, 'Send', [
      h('input', {type: 'hidden', name: 'topic', value: topic}), field('Body', h('input', {name: 'body'})),
      field('Key', h('input', {name: 'key'})), field('Tag', h('input', {name: 'tag'})),
    ], (fields, show) => sendOrAsk(fields, show, status)),
    note('All consumers of the topic get the message.'),
  ];
}

async function sendOrAsk(fields, show, status) {
  const post = async (...remark) => {
    const place = (await api('messages', fields, 'POST')).result;
    show(note(remark, `Stored at offset ${place.offset} of queue ${place.queue} at ${place.broker}. `,
      link(offsetHref(place), 'Show it')));
  };
  if (!fields.key || fields.body || !await mayKeepLastValues(fields.topic)) {
    return post();
  }
  show(card(`Delete the last value of '${fields.key}'?`, null, confirmation(status,
    'In a topic with last values, a message without a body deletes its key, also for all consumers.',
    'Delete the value', () => post(`Deleted the last value of '${fields.key}'. `))));
}

const mayKeepLastValues = (name) => api('last-values', {name})
  .then((answer) => isPartial(answer) || answer.result.some(({maxKeys}) => maxKeys > 0), () => true);
