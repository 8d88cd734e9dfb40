// Line charts of a group's recent lag, with one line per topic.
import { roundStep } from './buckets.js';
import { color, compact, labelStyle, timeAxis } from './chart-options.js';
import { count, duration, HOUR, MINUTE, shortTime } from './format.js';
import { html } from './lit-html/lit-html.js';
import { chartLibrary, loaded } from './widgets.js';

/** @typedef {import('whence').GroupLag['history']} History */
/** @typedef {'maxStalenessMs' | 'offsetLag'} Field */
/** @typedef {{echarts: typeof import('echarts'), history: History, field: Field, now: number}} Props */

const LINE_COLORS = ['bar', 'marker', 'good', 'bad', 'muted'];
const HEIGHT = 170;
/** A line breaks where samples are further apart, because the lag between them is unknown. */
const MAX_GAP_MS = 5 * MINUTE;

/** @param {History} history @param {number} now */
export function lagCharts(history, now) {
  if (!history.some(({ samples }) => samples.length > 1)) {
    return html`<header><p>Recent lag appears here once the server has two samples.</p></header>`;
  }
  /** @param {History[0]} topic */
  const latest = ({ samples }) => Number(samples.at(-1)?.maxStalenessMs ?? 0);
  const shown = history.toSorted((a, b) => latest(b) - latest(a)).slice(0, LINE_COLORS.length);
  /** @param {typeof import('echarts')} echarts @param {Field} field @param {string} title */
  const figure = (echarts, field, title) => html`
    <div><h3>${title}</h3>
      <lag-chart role="img" aria-label=${title} .props=${{ echarts, history: shown, field, now }}></lag-chart>
    </div>`;
  const keys = shown.map(
    ({ topic }, i) => html`<span><i .style=${`color: var(--${LINE_COLORS[i]})`}>●</i> ${topic}</span>`,
  );
  return loaded(
    chartLibrary(),
    (echarts) => html`
      <div class="lag-charts">
        ${figure(echarts, 'maxStalenessMs', 'Recent time lag')}${figure(echarts, 'offsetLag', 'Recent offset lag')}
        <p>${keys}${history.length > shown.length ? `${count(history.length - shown.length)} more not shown` : ''}</p>
      </div>`,
  );
}

/** @param {History[0]['samples']} samples @param {Field} field */
const points = (samples, field) =>
  samples.flatMap((sample, i) => {
    const point = [Number(sample.timeMs), sample[field] === undefined ? null : Number(sample[field])];
    return Number(sample.timeMs) - Number(samples[i - 1]?.timeMs) > MAX_GAP_MS ? [[point[0], null], point] : [point];
  });

/** @param {Props} props @param {number} width @returns {import('echarts').EChartsOption} */
function options({ history, field, now }, width) {
  const oldest = Math.min(now - MINUTE, ...history.map(({ samples }) => Number(samples[0]?.timeMs ?? now)));
  /** @param {number} value */
  const format = (value) => (field === 'offsetLag' ? compact.format(value) : duration(Math.round(value)));
  const highest = Math.max(1, ...history.flatMap(({ samples }) => samples.map((sample) => Number(sample[field] ?? 0))));
  const interval = roundStep(highest / 4);
  return {
    animation: false,
    grid: { left: 60, right: 20, top: 10, bottom: 24, outerBoundsMode: 'none' },
    // The default tooltip needs inline styles, which the Content Security Policy forbids.
    tooltip: {
      trigger: 'axis',
      renderMode: 'richText',
      confine: true,
      valueFormatter: (value) => (typeof value === 'number' ? format(value) : 'unknown'),
      axisPointer: { label: { formatter: ({ value }) => shortTime(Number(value)) } },
    },
    xAxis: timeAxis({ from: Math.max(now - HOUR, oldest), to: now }, width),
    yAxis: {
      type: 'value',
      min: 0,
      minInterval: 1,
      splitNumber: 3,
      ...(field === 'offsetLag' ? {} : { interval, max: interval * Math.ceil(highest / interval) }),
      axisLine: { show: false },
      axisTick: { show: false },
      axisLabel: { ...labelStyle(), formatter: format },
      splitLine: { lineStyle: { color: color('line') } },
    },
    series: history.map(({ topic, samples }, i) => ({
      type: 'line',
      name: topic,
      symbol: 'circle',
      symbolSize: 4,
      color: color(LINE_COLORS[i]),
      data: points(samples, field),
    })),
  };
}

class LagChart extends HTMLElement {
  #props = /** @type {Props} */ ({});
  /** @type {import('echarts').ECharts | undefined} */
  #chart;
  #resizes = new ResizeObserver(() => this.#paint());

  /** @param {Props} props */
  set props(props) {
    this.#props = props;
    this.#paint();
  }

  connectedCallback() {
    this.#resizes.observe(this);
  }

  disconnectedCallback() {
    this.#resizes.disconnect();
    this.#chart?.dispose();
  }

  #paint() {
    if (!this.clientWidth) return;
    const size = { width: this.clientWidth, height: HEIGHT };
    this.#chart ??= this.#props.echarts.init(this, null, size);
    this.#chart.resize(size);
    this.#chart.setOption(options(this.#props, size.width), true);
  }
}

customElements.define('lag-chart', LagChart);
