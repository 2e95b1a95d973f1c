// Reports the outcome of an action.
import { html, nothing } from '../../shared/html.js';
import { userText } from './components.js';
import { redraw } from './redraw.js';

const VISIBLE_MILLIS = { good: 6000, danger: 15_000 };

let message = '';
let tone = 'good';
let timer = 0;

/**
 * @param {string} text empty to hide the message
 * @param {'good' | 'danger'} [outcome]
 */
export function showToast(text, outcome = 'good') {
  message = text;
  tone = outcome;
  clearTimeout(timer);
  if (text) timer = setTimeout(() => showToast(''), VISIBLE_MILLIS[outcome]);
  redraw();
}

export function toast() {
  return html`<div class="toast" role="status">${message ? html`<p class="notice ${tone}">${userText(message)}</p>` : nothing}</div>`;
}
