// Line plots in SVG. All coordinates are percentages, so a plot follows the size of its card.

import {h} from './dom.js';
import * as format from './format.js';

/** An axis has a function from values to 0..100, and ticks as pairs of value and label. */
const linear = (min, max, ticks) => ({at: (value) => (value - min) / (max - min) * 100, ticks});
const steps = (first, last) => Array.from({length: last - first + 1}, (_, i) => first + i);
const values = (series) => series.flatMap(({points}) => points.map(([, value]) => value));

export function countAxis(series) {
  const max = Math.max(2, ...values(series));
  const decade = 10 ** Math.floor(Math.log10(max));
  const top = [1, 1.5, 2, 3, 4, 6, 8, 10].map((factor) => factor * decade).find((bound) => bound >= max);
  return linear(0, top, [0, top / 2, top].map((value) => [value, format.short(value)]));
}

export function nanosAxis(series) {
  const decades = values(series).filter((value) => value > 0).map(Math.log10);
  const low = Math.floor(Math.min(3, ...decades));
  const high = Math.ceil(Math.max(low + 2, ...decades));
  return {
    at: (value) => Math.max(0, Math.log10(value) - low) / (high - low) * 100,
    ticks: steps(low, high).map((decade) => [10 ** decade, format.nanos(10 ** decade)]),
  };
}

/** Values are numbers of nines: 2 is the percentile 99. */
export function percentileAxis(series) {
  const high = Math.ceil(Math.max(2, ...series.flatMap(({points}) => points.map(([nines]) => nines))));
  return linear(0, high, steps(0, high).map((nines) =>
    [nines, (100 - 100 / 10 ** nines).toFixed(Math.max(0, nines - 2)) + '%']));
}

export function timeAxis({fromMs, toMs, stepMs}) {
  const ticks = [1, 0.5, 0].map((share) =>
    [toMs - share * (toMs - fromMs), share === 0 ? 'now' : '−' + format.millis(share * (toMs - fromMs))]);
  return {...linear(fromMs, toMs, ticks), gap: stepMs + 3000};
}

/** Divides points where samples are missing. */
function runs(points, gap = Infinity) {
  const all = [];
  points.forEach((point, i) =>
    i > 0 && point[0] - points[i - 1][0] <= gap ? all.at(-1).push(point) : all.push([point]));
  return all;
}

/** Each series has points as pairs of x and y, the classes of its colour, and optionally a filled area. */
export function plot(label, series, x, y, size = '') {
  const position = ([across, up]) => `${Math.max(0, x.at(across)).toFixed(2)} ${(100 - y.at(up)).toFixed(2)}`;
  const line = (run) => `M${run.map(position).join('L')}h0`;
  const area = (run) => `${line(run)}V100H${Math.max(0, x.at(run[0][0])).toFixed(2)}Z`;
  return h('div.plot.' + size, h('svg', {role: 'img', 'aria-label': label},
    y.ticks.map(([value, text]) => {
      const at = 100 - y.at(value) + '%';
      return [h('line', {x1: 0, x2: '100%', y1: at, y2: at}), h('text.y', {x: -8, y: at, dy: 4}, text)];
    }),
    x.ticks.map(([value, text], i) => {
      const at = x.at(value) + '%';
      const anchor = i === 0 ? 'start' : i === x.ticks.length - 1 ? 'end' : 'middle';
      return [h('line', {x1: at, x2: at, y1: 0, y2: '100%'}),
        h('text', {x: at, y: '100%', dy: 17, 'text-anchor': anchor}, text)];
    }),
    h('svg', {viewBox: '0 0 100 100', preserveAspectRatio: 'none'}, series.map(({points, colour, isFilled}) => [
      isFilled && h('path.area.' + colour, {d: runs(points, x.gap).map(area).join('')}),
      h('path.line.' + colour, {d: runs(points, x.gap).map(line).join('')}),
    ]))));
}

/** One series of the resource 'history'. */
export function historyPlot(label, history, index, colour, size) {
  const series = [{points: history.series[index].points, colour, isFilled: true}];
  return plot(label, series, timeAxis(history), countAxis(series), size);
}
