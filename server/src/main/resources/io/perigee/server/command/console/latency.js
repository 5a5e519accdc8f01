// The latencies of a broker by stage.

import {api, hrefWith} from './api.js';
import {card, choice, column, h, heading, link, note, numbers, rangeChoice, staleIf, table, wide} from './dom.js';
import * as format from './format.js';
import {nanosAxis, percentileAxis, plot, timeAxis} from './plot.js';

const NO_SAMPLES = 'No message was sampled in this time.';

/** Is listed after the stages: the whole time from received to sent. */
const WHOLE = 'broker';

/** The medians of the stages side by side, each as wide as its share of their sum. */
export function medianBar(all) {
  // In async flush no message waits for the disk. That shows as a force that is far longer than the whole way.
  const wholeNs = all.find(({stage}) => stage === WHOLE)?.p50Ns;
  const stages = all.filter(({stage}) => stage !== WHOLE).map(({stage, p50Ns}) =>
    ({stage, p50Ns, isAside: stage === 'durable' && p50Ns > 2 * wholeNs}));
  const widths = stages.map(({p50Ns = 0, isAside}) => isAside ? 0 : p50Ns);
  const before = (end) => widths.slice(0, end).reduce((sum, width) => sum + width, 0);
  const at = (i) => before(i) / before(widths.length) * 100;
  return before(widths.length) === 0 ? h('p.empty', NO_SAMPLES) : h('div',
    h('svg.shares', {viewBox: '0 0 100 1', preserveAspectRatio: 'none', 'aria-hidden': true},
      stages.map((_, i) => h('path.c' + i, {d: `M${at(i)} 0H${at(i + 1)}v1H${at(i)}Z`}))),
    h('ul.legend', stages.map(({stage, p50Ns, isAside}, i) =>
      h('li', h('i.c' + i), stage, h('b', isAside ? h('span.label', 'not awaited') : format.nanos(p50Ns))))));
}

export async function latency({broker, window = 10, seconds = 60, stage: selected}, status) {
  const data = await api('latency', {broker, window, seconds});
  const colour = (i) => 'c' + i + (selected && selected !== data.stages[i].stage ? '.faded' : '');
  const curves = data.stages.map(({curve}, i) => ({points: curve, colour: colour(i)}));
  const [medians, tails] = [data.p50, data.p99].map(({series}) =>
    series.map(({points}, i) => ({points, colour: colour(i)})));
  const stageLink = (name, row) => h('span' + (selected && selected !== name ? '.faded' : ''),
    h('i.c' + data.stages.indexOf(row)), link(hrefWith({stage: selected === name ? '' : name}),
      name === WHOLE ? 'received to sent' : name));
  const period = window === '0' ? 'since the start of the broker' : data.fromMs &&
    `${format.clock(data.fromMs)} to ${format.clock(data.toMs)} UTC`;
  const isSilent = status.silent.includes(data.broker);
  const overTime = (title, history, series) =>
    card(title, null, plot(title, series, timeAxis(history), nanosAxis(series)));

  return [
    heading('Latency by stage',
      status.brokers.length > 1 && choice('broker', data.broker, status.brokers.map((name) => [name, name])),
      choice('window', window, [[10, 'Last 10 s'], [60, 'Last minute'], [0, 'Since start']])),
    staleIf(isSilent, card('Median of each stage', note(period), medianBar(data.stages))),
    staleIf(isSilent, h('div.grid.uneven',
      card('Percentiles', null, plot('Percentiles', curves, percentileAxis(curves), nanosAxis(curves), 'tall')),
      card('Time since the previous stage', null, table([
        column('Stage', 'stage', stageLink), wide(numbers('Samples', 'count')),
        numbers('p50', 'p50Ns', format.nanos), numbers('p99', 'p99Ns', format.nanos),
        wide(numbers('p99.9', 'p999Ns', format.nanos)), numbers('Max', 'maxNs', format.nanos),
      ], data.stages, NO_SAMPLES)))),
    h('div.bar', h('h2', 'Each second'), rangeChoice(seconds)),
    h('div.grid', overTime('p50', data.p50, medians), overTime('p99', data.p99, tails)),
  ];
}
