// Stored messages of a topic, and their bodies as text, hex, JSON or SBE.

import {api, href} from './api.js';
import {badge, failure, field, h, heading, link, note, silence} from './dom.js';
import * as format from './format.js';
import {follow} from './tail.js';

const PREVIEW_LENGTH = 200;

export async function messages(parameters, status) {
  const {topic, key, id, tag, sql, time, queue, offset, before, broker, count = 25} = parameters;
  const isLive = Boolean(parameters.live) && !(key || id || time || offset || before);
  const load = () => api('messages', parameters);
  const render = (answer) => list(answer, {...parameters, count, isLive}, status);
  const input = (name, value, attributes) => h('input', {name, value, ...attributes});
  const number = (name, value, placeholder) => input(name, value, {type: 'number', min: 0, placeholder});
  return [
    heading([link(href('topics'), 'Topics'), ' / ', link(href('topic', {name: topic}), topic), ' / Messages'],
      h('a.button', {href: href('messages', {topic, broker, queue, tag, sql, count, live: isLive ? '' : 1})},
        isLive ? 'Stop live tail' : 'Live tail')),
    h('form.card', input('topic', topic, {type: 'hidden'}), isLive && input('live', 1, {type: 'hidden'}),
      field('Key', input('key', key)), field('Tag', input('tag', tag)), field('Id', input('id', id)),
      field('SQL filter', input('sql', sql, {placeholder: 'qty > 100'})),
      field('Start time (end time with a key)', input('time', time, {placeholder: format.instant(Date.now())})),
      status.brokers.length > 1 && field('Broker', h('select', {name: 'broker'}, ['', ...status.brokers].map((name) =>
        h('option', {value: name, selected: name === broker}, name || 'all')))),
      field('Queue', number('queue', queue, 'all')), field('From offset', number('offset', offset, 'newest')),
      field('Count', number('count', count)), h('button', 'Show')),
    isLive ? await follow(load, render) : await load().then(render, failure),
  ];
}

function list(answer, parameters, status) {
  const {messages: found, stored, bounds} = answer.result;
  const isFromStart = stored !== null && (parameters.offset || parameters.time);
  return [silence(answer), bounds.map((bound) => h('p.alert.mild', bound)), h('section.card',
    h('div.bar', h('h2', stored === null ? `${format.plural(found.length, 'message')} found` :
      `${format.count(found.length)} of ${format.plural(stored, 'message')}`,
    h('small', `${isFromStart ? 'oldest' : 'newest'} first, as of ${format.clock(answer.asOfMs)} UTC`)),
    stored !== null && !parameters.isLive && steps(found, parameters)),
    found.length === 0 ? h('p.empty', 'No message matches.') : [
      h('div.titles', h('span', 'Stored (UTC)'), h('span', 'Queue and offset'), h('span.key', 'Key'),
        h('span.tag', 'Tag'), h('span.body', 'Body')),
      found.map((message) => entry(message, found.length === 1 && !parameters.isLive, status.brokers.length > 1)),
    ])];
}

/** Offsets count in one queue only, so only a page of one queue has neighbours. */
function steps(found, {topic, queue, tag, sql, count}) {
  if (!queue || found.length === 0 || found.some(({broker}) => broker !== found[0].broker)) {
    return found.length > 0 && note('Choose a queue to page through it.');
  }
  const offsets = found.map(({offset}) => offset);
  const step = (label, place, isPossible) => h('a.button',
    {href: isPossible && href('messages', {topic, broker: found[0].broker, queue, tag, sql, ...place, count})}, label);
  const first = Math.min(...offsets);
  return h('div.tools',
    step('Older', tag || sql ? {before: first} : {offset: Math.max(0, first - count)}, first > 0),
    step('Newer', {offset: Math.max(...offsets) + 1}, true));
}

/** The body of a message as bytes and as text, and an element with its start. */
export function bodyOf(message) {
  const body = Uint8Array.from(atob(message.bodyBase64), (character) => character.charCodeAt(0));
  const text = new TextDecoder().decode(body, {stream: body.length < message.length});
  const isText = !/[\ufffd\0-\x08]/.test(text);
  const start = message.sbe?.fields?.replace(/\s+/g, ' ') ?? (isText ? text : format.hexPairs(body.subarray(0, 64)));
  const preview = h('code', message.sbe && badge('info', message.sbe.template),
    format.printable(start.slice(0, PREVIEW_LENGTH)));
  return {body, text, isText, preview};
}

function entry(message, isOpen, hasBroker) {
  const {body, text, isText, preview} = bodyOf(message);
  const details = h('details.message', {open: isOpen}, h('summary',
    h('time', format.instant(message.storeTimestampMs)),
    h('span.place', `${hasBroker ? message.broker + ' ' : ''}queue ${message.queue} #${message.offset}`),
    h('span.key', format.printable(message.key)), h('span.tag', format.printable(message.tag)), preview));
  details.addEventListener('toggle', () => details.append(content(message, body, text, isText)), {once: true});
  return details;
}

function content(message, body, text, isText) {
  const {topic, broker, queue, offset, sbe} = message;
  const json = format.indentJson(text);
  const plain = [['Text', () => text], ['Hex', () => format.hexDump(body)]];
  const forms = [
    sbe && ['SBE', () => sbe.error ? `Not decoded: ${sbe.error}.` : format.indentJson(sbe.fields) ?? sbe.fields],
    json !== null && ['JSON', () => json],
    ...isText ? plain : plain.toReversed(),
  ].filter(Boolean);
  const shown = h('pre');
  const buttons = forms.map(([name, render]) => {
    const button = h('button', name);
    button.addEventListener('click', () => {
      buttons.forEach((other) => other.setAttribute('aria-current', other === button));
      shown.className = name.toLowerCase();
      shown.textContent = format.printable(render());
    });
    return button;
  });
  buttons[0].click();

  const facts = [['Id', message.id], ['Keys', message.key], ['Tag', message.tag], ['Broker', broker],
    ['Log position', format.count(message.position)], ['Sent', format.instant(message.bornTimestampMs)],
    ['Length', format.plural(message.length, 'byte')], ...Object.entries(message.properties ?? {})];
  return h('div.content',
    h('div', h('div.bar', h('div.choice', buttons),
      link(href('messages', {topic, broker, queue, offset, count: 1}), 'Only this message')), shown,
    body.length < message.length && note(`The first ${format.count(body.length)} of ` +
      `${format.count(message.length)} bytes. A page with fewer messages shows more, up to 256 KiB.`)),
    h('dl', facts.filter(([, value]) => value !== '')
      .map(([name, value]) => [h('dt', format.printable(name)), h('dd', format.printable(value))])));
}
