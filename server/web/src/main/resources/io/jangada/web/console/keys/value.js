// Shows a stored value.
import { html, nothing } from '../../shared/html.js';
import { fromBase64, fromUtf8 } from '../api/bytes.js';
import { formatBytes, shorten } from '../ui/format.js';
import { redraw } from '../ui/redraw.js';
import { FORMATS, formatsFor, indentJson, toEditable } from './formats.js';

/** @typedef {import('../api/types.js').KeyValue} KeyValue */
/** @typedef {import('./formats.js').Format} Format */

const SHOWN_LENGTH_MAX = 64 << 10;
const PREVIEW_LENGTH_MAX = 120;

/** @type {WeakMap<KeyValue, {format: Format, available: Format[], text: string, truncated: boolean}>} */
const displays = new WeakMap();

/**
 * @param {KeyValue} pair
 * @param {Format} [wanted]
 */
function prepare(pair, wanted) {
  const bytes = fromBase64(pair.value);
  const available = formatsFor(bytes);
  const format = wanted ?? available[0];
  const whole = toEditable(format === 'Hex' ? bytes.subarray(0, SHOWN_LENGTH_MAX) : bytes, format);
  const text = whole.slice(0, SHOWN_LENGTH_MAX);
  const display = { format, available, text: format === 'JSON' ? indentJson(text) : text, truncated: text !== whole };
  displays.set(pair, display);
  return display;
}

/** @param {KeyValue} pair */
export function valueBytes({ value = '' }) {
  return (value.length / 4) * 3 - (/=*$/.exec(value.slice(-2))?.[0].length ?? 0);
}

/**
 * Returns the start of a value, for one line.
 * @param {KeyValue} pair
 */
export function preview(pair) {
  const start = fromBase64(pair.value?.slice(0, 4 * PREVIEW_LENGTH_MAX));
  // The cut may have split a character of up to four bytes.
  const cuts = start.length < valueBytes(pair) ? [0, 1, 2, 3] : [0];
  const text = cuts.map((cut) => fromUtf8(start.subarray(0, start.length - cut))).find((each) => each !== null);
  if (typeof text !== 'string' || /[^\P{Cc}\s]/u.test(text)) return `binary, ${formatBytes(valueBytes(pair))}`;
  return shorten(text.replace(/\s+/g, ' '), PREVIEW_LENGTH_MAX);
}

/**
 * @param {Format} current
 * @param {Format[]} available
 * @param {(format: Format) => void} choose
 */
export function formatButtons(current, available, choose) {
  return html`<div class="segments" role="group" aria-label="Format">${FORMATS.map((format) => html`
    <button type="button" class="small" aria-pressed=${format === current} ?disabled=${!available.includes(format)} @click=${() => choose(format)}>${format}</button>`)}</div>`;
}

/**
 * @param {KeyValue} pair
 * @param {string} label
 */
export function valueView(pair, label) {
  const { format, available, text, truncated } = displays.get(pair) ?? prepare(pair);
  /** @param {Format} wanted */
  const choose = (wanted) => {
    prepare(pair, wanted);
    redraw();
  };
  return html`<div class="stack tight">
    <div class="toolbar spread">${formatButtons(format, available, choose)}<span class="remark">${formatBytes(valueBytes(pair))}</span></div>
    <pre class="value user-text" tabindex="0" role="group" aria-label=${label}>${text}</pre>
    ${truncated ? html`<p class="remark">Only the first 65,536 characters are shown.</p>` : nothing}
  </div>`;
}
