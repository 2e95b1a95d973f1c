// Reports that an action has succeeded.
import { html, nothing } from '../../shared/html.js';
import { userText } from './components.js';
import { redraw } from './redraw.js';

const VISIBLE_MILLIS = 6000;

let message = '';
let timer = 0;

/** @param {string} text empty to hide the message */
export function showToast(text) {
  message = text;
  clearTimeout(timer);
  if (text) timer = setTimeout(() => showToast(''), VISIBLE_MILLIS);
  redraw();
}

export function toast() {
  return html`<div class="toast" role="status">${message ? html`<p class="notice good">${userText(message)}</p>` : nothing}</div>`;
}
