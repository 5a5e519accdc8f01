// Stored messages of a topic, and their bodies as text, hex, JSON or SBE.

import {api, href, offsetHref} from './api.js';
import {badge, failure, field, h, heading, isPartial, link, note, silence, step} from './dom.js';
import * as format from './format.js';
import {follow} from './tail.js';

const PREVIEW_LENGTH = 200;
// Text can have some separators, or letters of another encoding.
const MAX_ODD_SHARE = 0.1;
const FIX_SEPARATOR = '\x01';

export async function messages(typed, status) {
  const parameters = Object.fromEntries(Object.entries(typed).filter(([, value]) => value.trim() !== ''));
  const {topic, key, id, tag, sql, time, queue, offset, before, older, newer, broker, count = 25} = parameters;
  const isLive = Boolean(parameters.live) && !(key || id || time || offset || before || older || newer);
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
      field('From time (with a key: to)', input('time', time, {placeholder: format.instant(Date.now())})),
      (status.brokers.length > 1 || Boolean(broker)) && field('Broker', h('select', {name: 'broker'},
        [...new Set(['', ...status.brokers, broker ?? ''])].map((name) =>
          h('option', {value: name, selected: name === broker}, name || 'all')))),
      field('Queue', number('queue', queue, 'all')), field('From offset', input('offset', offset, {placeholder: 'newest'})),
      field('Count', number('count', count)), h('button', 'Show')),
    isLive ? await follow(load, render) : await load().then(render, failure),
  ];
}

function list(answer, parameters, status) {
  const {messages: found, stored, bounds} = answer.result;
  const {offset, time, newer, order, isLive} = parameters;
  const isForwards = stored !== null && Boolean(offset || time || newer);
  // The pages of one search keep the order of its first.
  const isOldestFirst = order ? order === 'oldest' : isForwards;
  const isAlone = found.length === 1 && !isLive;
  return [silence(answer), bounds.map((bound) => h('p.alert.mild', bound)), h('section.card',
    h('div.bar', h('h2', summary(answer, parameters, isForwards),
      h('small', `${isOldestFirst ? 'oldest' : 'newest'} first, as of ${format.clock(answer.asOfMs)} UTC`)),
    !isLive && steps(answer.result, parameters, isOldestFirst)),
    found.length === 0 ? h('p.empty', 'No message matches on this page.') : [
      h('div.titles', h('span', 'Stored (UTC)'), h('span', 'Queue and offset'), h('span.key', 'Key'),
        h('span.tag', 'Tag'), h('span.body', 'Body')),
      (isOldestFirst === isForwards ? found : found.toReversed())
        .map((message) => entry(message, isAlone, status.brokers.length > 1)),
    ])];
}

function summary(answer, {tag, sql}, isForwards) {
  const {messages: found, stored, hasMore, bounds} = answer.result;
  if (stored === null) {
    return `${format.plural(found.length, 'message')} found`;
  }
  if (!tag && !sql) {
    return `${format.count(found.length)} of ${format.plural(stored, 'message')}`;
  }
  const side = isForwards ? 'newer' : 'older';
  const isOpen = answer.result[side] !== null || isPartial(answer) || bounds.length > 0;
  return `${format.plural(found.length, 'matching message')}; ` +
    (hasMore ? `${side} ones match too` : isOpen ? `${side} ones may match` : `no ${side} one matches`);
}

function steps({stored, older, newer, after}, parameters, isOldestFirst) {
  if (stored === null) {
    return Boolean(after || parameters.after) &&
      h('div.tools', step('Older', after && {after}), step('Newest', parameters.after && {after: ''}));
  }
  const reset = {offset: '', time: '', before: '', older: '', newer: '', order: isOldestFirst ? 'oldest' : 'newest'};
  return h('div.tools', step('Older', older && {...reset, older}), step('Newer', newer && {...reset, newer}));
}

/** The body of a message as bytes and as text, and an element with its start. */
export function bodyOf(message) {
  const body = Uint8Array.from(atob(message.bodyBase64), (character) => character.charCodeAt(0));
  const text = new TextDecoder().decode(body, {stream: body.length < message.length});
  const isFix = text.startsWith('8=FIX') && text.includes(FIX_SEPARATOR);
  const oddCount = text.match(/\ufffd|[^\P{Cc}\t\n\r]/gu)?.length ?? 0;
  const isText = isFix || !text.includes('\0') && oddCount <= MAX_ODD_SHARE * text.length;
  const start = message.sbe?.fields?.replace(/\s+/g, ' ') ??
    (isFix ? text.replaceAll(FIX_SEPARATOR, '|') : isText ? text : format.hexPairs(body.subarray(0, 64)));
  const preview = h('code', message.sbe && badge('info', message.sbe.template),
    format.printable(start.slice(0, PREVIEW_LENGTH)));
  return {body, text, isText, isFix, preview};
}

function entry(message, isOpen, hasBroker) {
  const cell = (kind, text) => h('span.' + kind, {title: format.printable(text)}, format.printable(text));
  const details = h('details.message', {open: isOpen}, h('summary',
    h('time', format.instant(message.storeTimestampMs)),
    cell('place', `${hasBroker ? message.broker + ' ' : ''}queue ${message.queue} #${message.offset}`),
    cell('key', message.key), cell('tag', message.tag), bodyOf(message).preview));
  details.addEventListener('toggle', async () => details.append(content(await whole(message))), {once: true});
  return details;
}

/** The messages of a page share its bytes, so one that was cut is loaded alone. */
async function whole(message) {
  const {topic, broker, queue, offset, position, length, bodyBase64, sbe, lacksProperties} = message;
  if (atob(bodyBase64).length === length && !sbe?.error && !lacksProperties) {
    return message;
  }
  const alone = await api('messages', {topic, broker, queue, offset: 'offset:' + offset, count: 1})
    .then(({result}) => result.messages[0], () => null);
  return alone?.position === position ? alone : message;
}

function content(message) {
  const {broker, sbe} = message;
  const {body, text, isText, isFix} = bodyOf(message);
  const isCut = body.length < message.length;
  const json = format.indentJson(text, isCut);
  const plain = [['Text', () => text], ['Hex', () => format.hexDump(body)]];
  const forms = [
    sbe && ['SBE', () => sbe.error ? `Not decoded: ${sbe.error}.` : format.indentJson(sbe.fields) ?? sbe.fields],
    json !== null && ['JSON', () => json],
    isFix && ['FIX', () => text.replaceAll(FIX_SEPARATOR, '\n')],
    ...isText ? plain : plain.toReversed(),
  ].filter(Boolean);
  const shown = h('pre', {tabindex: 0});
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
    ['Log position', format.count(message.position)], ['Sent', format.fineInstant(message.bornTimestampNs)],
    ['Stored', format.fineInstant(message.storeTimestampNs)], ['Sender', message.sender ?? ''],
    ['Length', format.plural(message.length, 'byte')], ...Object.entries(message.properties ?? {})];
  return h('div.content',
    h('div', h('div.bar', h('div.choice', buttons),
      link(offsetHref(message, 1), 'Only this message')), shown,
    isCut && note(`The first ${format.count(body.length)} of ${format.count(message.length)} bytes.`)),
    h('dl', facts.filter(([, value]) => value !== '')
      .map(([name, value]) => [h('dt', format.printable(name)), h('dd', format.printable(value))])));
}
