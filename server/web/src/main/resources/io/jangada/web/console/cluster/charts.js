// The charts of this member's load. Each also states its latest values as text.
import { html } from '../../shared/html.js';
import { formatBytes, formatDecimal } from '../ui/format.js';
import { Plot } from './plot.js';
import { samples } from './samples.js';

/** @typedef {import('../api/types.js').ClusterState} ClusterState */

/**
 * @typedef {object} Chart
 * @property {string} title
 * @property {string} unit
 * @property {{label: string, value: (sample: import('./samples.js').Sample) => number | undefined}[]} series
 * @property {(state: ClusterState) => unknown} [summary] replaces the latest values
 * @property {Plot} [plot]
 */

/** @type {Chart[]} */
const CHARTS = [
  {
    title: 'Requests',
    unit: 'per second',
    series: [{ label: 'Writes', value: (sample) => sample.writes }, { label: 'Reads', value: (sample) => sample.reads }],
  },
  {
    title: 'Request latency',
    unit: 'ms',
    series: [{ label: 'Mean', value: (sample) => sample.request?.meanMillis }, { label: 'p99 ≤', value: (sample) => sample.request?.p99Millis }],
  },
  {
    title: 'Fsync time',
    unit: 'ms',
    series: [{ label: 'Mean', value: (sample) => sample.fsync?.meanMillis }, { label: 'p99 ≤', value: (sample) => sample.fsync?.p99Millis }],
  },
  {
    title: 'Store size',
    unit: 'MiB',
    series: [{ label: 'Size', value: (sample) => sample.storeBytes && sample.storeBytes / 2 ** 20 }],
    summary: ({ store }) => html`<span><strong>${formatBytes(Number(store.bytes))}</strong> of ${formatBytes(Number(store.quotaBytes))}</span>
      <progress aria-label="Share of the quota in use" max=${store.quotaBytes} value=${store.bytes}></progress>`,
  },
];

/**
 * @param {Chart} chart
 * @param {ClusterState} state
 */
function chartCard(chart, state) {
  const values = chart.series.map(({ value }) => samples.map((sample) => value(sample) ?? null));
  chart.plot ??= new Plot(chart.series.length, formatDecimal);
  chart.plot.setData(samples.map((sample) => sample.seconds), values);
  const legend = chart.series.map(({ label }, index) => {
    const latest = values[index]?.at(-1);
    return html`<span><span class="swatch series-${index}"></span>${label} <strong>${typeof latest === 'number' ? formatDecimal(latest) : '–'}</strong></span>`;
  });
  return html`<section class="card chart" aria-label=${chart.title}>
    <h2>${chart.title} <span class="unit">${chart.unit}</span></h2>
    <p class="legend number">${chart.summary?.(state) ?? legend}</p>
    ${chart.plot.element}
  </section>`;
}

/** @param {ClusterState} state */
export function charts(state) {
  return html`<div class="charts">${CHARTS.map((chart) => chartCard(chart, state))}</div>`;
}
