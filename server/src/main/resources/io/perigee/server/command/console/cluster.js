// The overview, topics, groups and brokers.

import {api, href, offsetHref} from './api.js';
import {clientLink, topicClients} from './clients.js';
import {
  PAGE_LENGTH, asOf, badge, brokerColumn, card, column, figure, h, heading, isPartial, link, names, note, numbers,
  pagedTable, pager, rangeChoice, silence, staleIf, sumFigure, table, wide,
} from './dom.js';
import * as format from './format.js';
import {medianBar} from './latency.js';
import {historyPlot} from './plot.js';
import {FAILED_COLUMNS, failedFigures} from './retries.js';
import {storageTable} from './storage.js';

const GROUP_STATES = {'current': 'good', 'catching up': 'info', 'behind': 'warn', 'stalled': 'bad'};
const REPLICA_STATES = {active: 'good', following: 'good', drained: 'warn', behind: 'warn', recovering: 'warn'};
const ACCESS = {r: 'read only', w: 'write only', none: 'no access'};

const topicLink = (name) => link(href('topic', {name}), name);
const groupLink = (name) => link(href('group', {name}), name);
const accessBadge = (access) => access in ACCESS && badge('warn', ACCESS[access]);
const groupState = (state, {catchUpMs}) =>
  badge(GROUP_STATES[state] ?? '', catchUpMs === undefined ? state : `${state}, ${format.millis(catchUpMs)} left`);

const TOPIC_COLUMNS = [
  names('Topic', 'name', (name, {access}) => [topicLink(name), ' ', accessBadge(access)]),
  wide(numbers('Queues', 'queues')), wide(numbers('Messages', 'messages')),
  numbers('Stored/s', 'perSecond', format.rate), wide(numbers('Groups', 'groups')), numbers('Largest lag', 'lag'),
];
const GROUP_COLUMNS = [
  names('Group', 'name', groupLink), column('State', 'state', groupState), wide(numbers('Members', 'members')),
  wide(numbers('Queues', 'queues')), wide(numbers('Consumed/s', 'perSecond')), numbers('Lag', 'lag'),
  ...FAILED_COLUMNS,
];
const RETENTION_WARNING_PERCENT = 50;
const SERVICE_COLUMNS = [
  names('Service', 'name'),
  column('Instances', 'instances', (count) =>
    count > 1 ? badge('good', `${count} ready`) : count > 0 ? badge('warn', 'no standby') : badge('bad', 'none')),
  column('Active', 'active', (name, {activeId}) => activeId ? clientLink(name, activeId) : format.text(null)),
  wide(column('Clients', 'clients', format.printable)), numbers('Last step', 'progressAgeMs', format.millis),
  wide(numbers('Snapshot age', 'snapshotAgeMs', format.millis)),
  wide(numbers('To replay', 'replayBytes', format.bytes)),
  numbers('Retention used', 'retentionPercent', (percent) => percent === undefined ? format.count(percent) :
    percent >= RETENTION_WARNING_PERCENT ? badge('warn', `${percent} %`) : `${percent} %`),
];
const FEED_STATES = {open: 'good', closed: 'info', lost: 'bad'};
const FEED_COLUMNS = [
  names('Feed', 'name'), column('State', 'state', (state) => badge(FEED_STATES[state], state)),
  wide(column('Since', 'sinceMs', format.instant)), wide(numbers('Epoch', 'epoch')),
  numbers('Position', 'position', format.text),
];
const only = (columns, ...keys) => columns.filter(({key}) => keys.includes(key));
const firstOf = (view, {rows, total}) => link(href(view), `${rows.length} of ${format.count(total)}`);

export async function overview({seconds = 300}, status) {
  const [history, busiest, latest, failing, open, services, feeds, latency] = await Promise.all([
    api('history', {seconds}), api('topics', {sort: '-perSecond', limit: 5}), api('groups', {sort: '-lag', limit: 5}),
    api('groups', {sort: '-deadLetters', limit: 5}), api('transactions'), api('services'), api('feeds'),
    status.brokers.length > 0 ? api('latency', {seconds: 1}) : {stages: []},
  ]);
  const marked = (rows) => rows.map((row) => ({...row, stale: status.silent.includes(row.broker)}));
  const total = (label, value, index, colour) => sumFigure(status.silent.length > 0 && value !== null,
    label, format.count(value), historyPlot(label, history, index, colour, 'low'));
  return [
    heading(['Overview', h('small', [format.plural(status.brokers.length, 'broker'),
      format.plural(status.topics, 'topic'), format.plural(status.groups, 'group')].join(' · '))],
    rangeChoice(seconds)),
    h('div.grid', total('Stored per second', status.inPerSecond, 0, 'c0'),
      total('Consumed by groups per second', status.outPerSecond, 1, 'c3'),
      total('Lag of all groups', status.lag, 2, 'c2')),
    staleIf(status.silent.includes(latency.broker),
      card(`Median of each stage at ${latency.broker ?? 'the broker'}, last 10 s`, link(href('latency'), 'Percentiles'),
        medianBar(latency.stages))),
    h('div.grid',
      card('Busiest topics', firstOf('topics', busiest),
        table(only(TOPIC_COLUMNS, 'name', 'messages', 'perSecond'), busiest.rows, 'There is no topic.')),
      card('Largest lag', firstOf('groups', latest),
        table(only(GROUP_COLUMNS, 'name', 'state', 'lag'), latest.rows, 'There is no consumer group.'))),
    failing.rows[0]?.deadLetters > 0 && card('Most dead letters', null, table(
      only(GROUP_COLUMNS, 'name', 'waitingRetries', 'deadLetters'), failing.rows.filter((row) => row.deadLetters > 0))),
    services.length > 0 && card('Services', services.some(({instances}) => instances === 0) && h('small',
      ['If a service has stopped at a missed input: ',
        h('code', 'perigee groups skip NAME%instances --topic NAME%progress')]),
    table([brokerColumn(services), ...SERVICE_COLUMNS], marked(services))),
    feeds.length > 0 && card('Feeds', h('small',
      ['Up to 20 of each broker. To list all: ', h('code', 'perigee feeds')]),
    table([brokerColumn(feeds), ...FEED_COLUMNS], marked(feeds))),
    open.length > 0 && card('Oldest open transactions', h('small',
      ['A producer of the group decides them, or ', h('code', 'perigee transactions commit|rollback --group GROUP')]),
    table([
      brokerColumn(open), wide(column('Id', 'id')), names('Producer group', 'group'),
      names('Topic', 'topic', topicLink), numbers('Age', 'ageMs', format.millis), wide(numbers('Checks', 'checks')),
    ], marked(open))),
  ];
}

function listView(resource, title, columns, tool = () => null) {
  return async ({search = '', sort = 'name', skip}) => {
    const page = await api(resource, {search, sort, skip, limit: PAGE_LENGTH});
    return [
      heading([title, h('small', (search && format.count(page.found) + ' of ') + format.count(page.total))],
        h('input', {type: 'search', name: 'search', value: search, placeholder: 'Search  /', 'aria-label': 'Search'}),
        tool()),
      h('section.card', table(columns, page.rows, page.total === 0 ? 'There are none.' : 'No name matches.', sort),
        pager(page.skip, page.rows.length, page.found)),
    ];
  };
}

export const topics = listView('topics', 'Topics', TOPIC_COLUMNS,
  () => h('a.button', {href: href('create')}, 'New topic'));
export const groups = listView('groups', 'Groups', GROUP_COLUMNS);

export async function topic({name}) {
  const [answer, {rows: [sum = {}]}, consumers, clients, lastValues] = await Promise.all([
    api('topic', {name}), api('topics', {name}), api('groups', {topic: name, sort: '-lag', limit: PAGE_LENGTH}),
    topicClients(name),
    api('last-values', {name}).then(({result}) => result.filter(({maxKeys}) => maxKeys > 0), () => []),
  ]);
  const {queues} = answer.result;
  return [
    heading([link(href('topics'), 'Topics'), ' / ', name],
      lastValues.length > 0 && h('a.button', {href: href('values', {topic: name})}, 'Last values'),
      h('a.button', {href: href('delayed', {topic: name})}, 'Delayed'),
      h('a.button', {href: href('send', {topic: name})}, 'Test message'),
      h('a.button.primary', {href: href('messages', {topic: name})}, 'Messages')),
    silence(answer),
    h('div.grid.figures', sumFigure(isPartial(answer), 'Queues', format.count(queues.length)),
      sumFigure(sum.stale, 'Messages ever stored', format.count(sum.messages)),
      sumFigure(sum.stale, 'Stored per second', format.rate(sum.perSecond)),
      sumFigure(sum.stale, 'Largest lag', format.count(sum.lag))),
    card('Queues', asOf(answer), pagedTable([
      brokerColumn(queues),
      column('Queue', 'queue', (queue, {broker, access}) =>
        [link(href('messages', {topic: name, broker, queue}), 'Queue ' + queue), ' ', accessBadge(access)]),
      wide(numbers('First offset', 'minOffset')), numbers('Next offset', 'maxOffset'),
      numbers('Retained', 'maxOffset', (max, {minOffset}) => format.count(max - minOffset)),
    ], queues, 'The topic has no queue.')),
    lastValues.length > 0 && card('Last values', asOf(answer), table([
      brokerColumn(lastValues), numbers('Keys', 'keys'), numbers('Limit of keys', 'maxKeys'),
      numbers('Limit of length', 'maxLength', format.bytes),
    ], lastValues, '')),
    clients,
    card('Groups, with all their topics', firstOf('groups', consumers),
      table(GROUP_COLUMNS, consumers.rows, 'No group consumes this topic.')),
  ];
}

export async function group({name, seconds = 300}) {
  const [answer, {rows: [sum]}, history] = await Promise.all([
    api('group', {name}), api('groups', {name}), api('history', {group: name, seconds}),
  ]);
  const {lag, lagBytes, ageMs, perSecond, members, queues, rebalances, subscription} = answer.result;
  const consumed = queues.find((queue) => !queue.topic.startsWith('%')) ?? queues[0];
  const age = (value, row) => format.millis(row.lagBytes > 0 ? value : null);
  const settledLag = sum?.stale === false ? Math.min(lag, sum.lag) : lag;
  const isPart = isPartial(answer);
  const settled = {lag: settledLag, lagBytes: settledLag > 0 ? lagBytes : 0};
  const lagColumns = [numbers('Not committed', 'lag'), wide(numbers('Bytes', 'lagBytes', format.bytes)),
    wide(numbers('Age', 'ageMs', age)), wide(numbers('Consumed/s', 'perSecond'))];
  return [
    heading([link(href('groups'), 'Groups'), ' / ', name, ' ',
      sum && (isPart ? badge('', 'unknown') : groupState(sum.state, sum))],
    h('a.button', {href: href('reset', {group: name, topic: consumed?.topic})}, 'Reset offsets')),
    silence(answer),
    h('div.grid.figures', sumFigure(isPart, 'Lag', format.count(settled.lag)),
      sumFigure(isPart, 'Lag in bytes', format.bytes(settled.lagBytes)),
      staleIf(isPart, figure('Age of the lag', age(ageMs, settled))),
      sumFigure(isPart, 'Consumed per second', format.count(perSecond)), failedFigures(answer.result, isPart)),
    card('Lag', rangeChoice(seconds), historyPlot('Lag', history, 0, 'c2')),
    card('Queues', asOf(answer), pagedTable([
      brokerColumn(queues), names('Topic', 'topic', topicLink), numbers('Queue', 'queue'),
      wide(numbers('Committed', 'committedOffset', (offset, {topic: queueTopic, broker, queue}) =>
        offset === undefined ? format.count(offset) :
          link(offsetHref({topic: queueTopic, broker, queue, offset}), format.count(offset)))),
      wide(numbers('Next offset', 'maxOffset')), ...lagColumns, wide(names('Owner', 'owner')),
    ], queues, 'The group has consumed no queue.')),
    h('div.grid',
      card('Members', null, table([names('Member', 'member'), numbers('Queues', 'queues'), ...lagColumns.slice(0, 1),
        wide(numbers('Consumed/s', 'perSecond'))], members, 'The group has no members.'),
      subscription && [h('h3', 'Subscription of all members'), note(format.printable(subscription))]),
      card('Last rebalances', null, table([column('Time', 'timestampMs', format.instant),
        brokerColumn(rebalances) && wide(brokerColumn(rebalances)), names('Reason', 'reason')],
      rebalances.toReversed(), 'None since the start of the broker.'))),
  ];
}

export async function brokers(_, status) {
  const all = await api('brokers');
  return [
    heading(['Brokers', h('small', 'NameServer ' + status.nameServers)]),
    all.map(({name, replicas, storage, elections, gateways}) => {
      const source = replicas.find((replica) => replica.messages !== undefined);
      const isRaft = replicas.some((replica) => replica.level);
      const shown = card([name, h('small', replicas[0]?.cluster)], source && note([format.plural(source.topics, 'topic'),
        format.plural(source.messages, 'message'), format.count(source.perSecond) + ' stored/s',
        'lag ' + format.count(source.lag), 'protocol ' + source.version,
        source.level ? 'level ' + source.level : format.plural(source.requiredSlaves ?? 0, 'required slave'),
        ...gateways.map((address) => 'gateway ' + address),
        '',
      ].join(' · '), link(href('settings', {broker: name}), 'Settings')),
      table([
        column('Role', 'role'), wide(numbers('Id', 'id')), names('Address', 'address'),
        column('State', 'state', (state) => badge(REPLICA_STATES[state] ?? 'bad', state)),
        wide(numbers('Term', 'term')), wide(numbers('Append', 'append')), wide(numbers('Durable', 'durable')),
        wide(isRaft ? numbers('Commit', 'commit') : numbers('Visible', 'visible')),
        numbers('Behind', 'behindBytes', (behind, {behindMs}) =>
          format.bytes(behind) + (behindMs ? ', ' + format.millis(behindMs) : '')),
      ], replicas, 'Connecting.'),
      storageTable(storage, replicas),
      elections.length > 0 && [h('h3', 'Last elections'), table([column('Time', 'elected', format.instant),
        numbers('Term', 'term'), numbers('Leader', 'leader')], elections.toReversed())]);
      return staleIf(status.silent.includes(name), shown);
    }),
  ];
}
