// The connected clients. A client chooses its own texts, so each of them passes through format.printable.

import {api, href} from './api.js';
import {
  PAGE_LENGTH, badge, card, column, confirmation, figure, h, heading, link, names, note, numbers, pager, replace,
  silence, table, wide,
} from './dom.js';
import * as format from './format.js';

const SHOWN_NAMES = 3;

const text = (value) =>
  value ? format.printable(value).replaceAll('\n', '\\u000a').replaceAll('\t', '\\u0009') : format.text(null);
const joined = (items) => items.length === 0 ? format.text(null) : items.map((item, i) => [i > 0 && ', ', item]);
const links = (view) => (all) => joined(all.map((name) => link(href(view, {name}), text(name))));
const firstTopics = (all) =>
  [links('topic')(all.slice(0, SHOWN_NAMES)), all.length > SHOWN_NAMES && ` +${all.length - SHOWN_NAMES}`];
const lagText = ({lag, lagBytes}) =>
  lagBytes === 0 ? format.count(lag) : (lag === 0 ? '' : format.count(lag) + ' + ') + format.bytes(lagBytes);
const activeBadges = (services) => services.map((name) => [' ', badge('good', 'active ' + text(name))]);

export const clientLink = (name, id) => h('a.clipped', {href: href('client', {id})}, text(name));

const COLUMNS = [
  column('Client', 'name', (name, {id, activeServices, transports}) =>
    [clientLink(name, id), activeBadges(activeServices), transports.includes('silent') && badge('bad', 'silent')]),
  numbers('Lag', 'backlog', (_, row) => lagText(row)), wide(numbers('Read/s', 'readPerSecond')),
  wide(numbers('Written/s', 'writtenPerSecond')), names('Reads', 'reads', firstTopics),
  wide(names('Writes', 'writes', firstTopics)), wide(column('Host', 'host', text)), wide(column('User', 'user', text)),
  wide(column('Transport', 'transports', joined)),
];

export async function clients({search = '', sort = '-backlog', skip, topic}) {
  const answer = await api('clients', {search, sort, skip, topic, limit: PAGE_LENGTH});
  const page = answer.result;
  return [
    heading([topic ? 'Clients of ' + topic : 'Clients',
      h('small', (search && format.count(page.found) + ' of ') + format.count(page.total))],
    h('input', {type: 'search', name: 'search', value: search, placeholder: 'Search  /', 'aria-label': 'Search'})),
    silence(answer),
    h('section.card', table(COLUMNS, page.rows, page.total === 0 ? 'There are none.' : 'No name matches.', sort),
      pager(page.skip, page.rows.length, page.found)),
  ];
}

/** The writers and readers of a topic. A failure stays within the card. */
export async function topicClients(topic) {
  const title = 'Clients that write or read it';
  try {
    const answer = await api('clients', {topic, limit: PAGE_LENGTH});
    const {rows, total} = answer.result;
    return card(title, link(href('clients', {topic}), `${rows.length} of ${format.count(total)}`), silence(answer),
      table(COLUMNS, rows, 'No connected client has written or read this topic.'));
  } catch (error) {
    return card(title, null, note(`They cannot be listed: ${error.message}.`));
  }
}

const title = (...parts) => [link(href('clients'), 'Clients'), parts.map((part) => [' / ', part])];
const gone = (id, answer) =>
  [heading(title(id)), silence(answer), h('section.card', h('p.empty', 'The client is not connected.'))];

export async function client({id}) {
  const answer = await api('clients', {id});
  const shown = answer.result.rows.find((row) => row.id === id);
  if (!shown) {
    return gone(id, answer);
  }
  const facts = [
    ['Id', id], ['Host', text(shown.host)], ['Process', format.text(shown.processId)],
    ['Addresses', joined(shown.addresses.map(text))], ['User', text(shown.user)], ['Version', text(shown.version)],
    ['Transport', joined(shown.transports)], ['Brokers', joined(shown.brokers)],
    ['Connections', format.count(shown.connections)], ['Connected since', format.instant(shown.connectedMs)],
    ['Writes', links('topic')(shown.writes)], ['Reads', links('topic')(shown.reads)],
    ['Groups', links('group')(shown.groups)], ['Messages written', format.count(shown.written)],
    ['Messages read', format.count(shown.read)],
  ];
  return [
    heading([title(text(shown.name)), activeBadges(shown.activeServices)],
      h('a.button', {href: href('disconnect', {id})}, 'Disconnect')),
    silence(answer),
    h('div.grid.figures', figure('Lag', lagText(shown)),
      figure('Written per second', format.count(shown.writtenPerSecond)),
      figure('Read per second', format.count(shown.readPerSecond))),
    h('section.card', h('table.facts',
      h('tbody', facts.map(([label, value]) => h('tr', h('th', label), h('td', value)))))),
  ];
}

export async function disconnect({id}, status) {
  const answer = await api('clients', {id});
  const shown = answer.result.rows.find((row) => row.id === id);
  if (!shown) {
    return gone(id, answer);
  }
  const offer = card(`End ${format.plural(shown.connections, 'connection')} from ${text(shown.host)}`, null,
    confirmation(status,
      'A running client connects again by itself. The outcome of its unanswered sends can be unknown.',
      'Disconnect now', async () => replace(offer, silence(await api('disconnect', {id}, 'POST')),
        card('Disconnected ' + text(shown.name), link(href('clients'), 'Back to the clients')))));
  return [heading(title(link(href('client', {id}), text(shown.name)), 'Disconnect')), silence(answer), offer];
}
