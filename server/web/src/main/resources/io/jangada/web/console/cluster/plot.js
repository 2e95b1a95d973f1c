import uPlot from '../../vendor/uplot/dist/uPlot.esm.js';
import { formatTime } from '../ui/format.js';

const HEIGHT_PIXELS = 116;
const TIME_LABEL_PIXELS = 52;
const SPAN_SECONDS_MIN = 30;

/** A small chart of one or two series over time. The second is dashed. */
export class Plot {
  element = document.createElement('div');
  #chart;

  /**
   * @param {number} seriesCount
   * @param {(value: number) => string} formatTick
   */
  constructor(seriesCount, formatTick) {
    const axis = { stroke: () => this.#colour('--text-muted'), font: '11px system-ui, sans-serif', ticks: { show: false } };
    /** @type {uPlot.Series[]} */
    const series = [
      { stroke: () => this.#colour('--accent'), fill: () => this.#colour('--chart-fill'), width: 1.75 },
      { stroke: () => this.#colour('--warning'), dash: [5, 4], width: 1.5 },
    ];
    /** @type {uPlot.Series.Points} */
    const points = { show: false, size: 4, filter: (chart, index) => isolatedPoints(chart.data[index] ?? []) };
    this.element.className = 'plot';
    this.element.ariaHidden = 'true';
    this.#chart = new uPlot({
      width: 0,
      height: HEIGHT_PIXELS,
      padding: [8, TIME_LABEL_PIXELS / 2, 0, 0],
      legend: { show: false },
      cursor: { show: false },
      scales: {
        x: { range: (_, first, last) => [Math.min(first, last - SPAN_SECONDS_MIN), last] },
        y: { range: (_, __, highest) => [0, Math.max(highest * 1.15, 1)] },
      },
      axes: [
        { ...axis, size: 22, space: 80, grid: { show: false }, values: (_, ticks) => ticks.map((tick) => formatTime(tick * 1000).slice(-8)) },
        { ...axis, size: 44, space: 26, grid: { stroke: () => this.#colour('--border'), width: 1 }, values: (_, ticks) => ticks.map(formatTick) },
      ],
      series: [{}, ...series.slice(0, seriesCount).map((line) => ({ ...line, points }))],
    }, [[], ...Array.from({ length: seriesCount }, () => [])], this.element);
    new ResizeObserver(() => this.#chart.setSize({ width: this.element.clientWidth, height: HEIGHT_PIXELS })).observe(this.element);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.#chart.redraw());
  }

  /**
   * @param {number[]} seconds since the epoch
   * @param {(number | null)[][]} series null for a gap
   */
  setData(seconds, series) {
    this.#chart.setData([seconds, ...series]);
  }

  /**
   * A canvas cannot use a CSS variable, so this resolves it.
   * @param {string} variable
   */
  #colour(variable) {
    this.element.style.color = `var(${variable})`;
    return getComputedStyle(this.element).color || 'transparent';
  }
}

/**
 * Returns the indexes of the values between two gaps, which no line would show.
 * @param {ArrayLike<number | null | undefined>} values
 */
function isolatedPoints(values) {
  /** @param {number} index */
  const exists = (index) => typeof values[index] === 'number';
  return Array.from(values, (_, index) => index).filter((index) => exists(index) && !exists(index - 1) && !exists(index + 1));
}
