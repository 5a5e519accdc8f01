// The settings of a broker.

import {api, href} from './api.js';
import {badge, card, h, heading, link, names, note, silence, table} from './dom.js';
import * as format from './format.js';

export async function settings({broker, search = ''}) {
  const answer = await api('settings', {broker});
  const rows = answer.result.filter(({name}) => name.includes(search.trim().toLowerCase()));
  return [
    heading([link(href('brokers'), 'Brokers'), ` / ${broker} / Settings`],
      h('input', {type: 'search', name: 'search', value: search, placeholder: 'Search  /', 'aria-label': 'Search'})),
    silence(answer),
    card(format.plural(rows.length, 'setting'), note('of the master or leader, as it has started'), table([
      names('Setting', 'name'),
      names('Value', 'value', (value, {isDefault}) =>
        [format.printable(value), ' ', !isDefault && badge('info', 'not the default')]),
    ], rows, 'No name matches.')),
  ];
}
