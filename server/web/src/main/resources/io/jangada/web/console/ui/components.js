// Small templates that several views use.
import { html, nothing } from '../../shared/html.js';
import { shorten } from './format.js';

/** @typedef {'good' | 'warning' | 'danger' | 'accent' | 'neutral'} Tone */

/** Each tone has its own shape, so that colour is never the only signal. */
export const SYMBOLS = { good: '✓', warning: '!', danger: '✕', accent: '★', neutral: '' };

/**
 * @param {Tone} tone
 * @param {string} text
 */
export function badge(tone, text) {
  return html`<span class="badge ${tone}">${SYMBOLS[tone] && html`<span aria-hidden="true">${SYMBOLS[tone]} </span>`}${text}</span>`;
}

/**
 * Shows text that a user or another member has chosen.
 * @param {string} text
 */
export function userText(text, lengthMax = 300) {
  return html`<span class="user-text">${shorten(text, lengthMax)}</span>`;
}

/** @param {unknown} error */
export function describeError(error) {
  return error instanceof Error ? error.message : String(error);
}

/**
 * @param {string} what what failed
 * @param {unknown} error nothing is shown without one
 */
export function errorNotice(what, error) {
  return error ? html`<p class="notice danger" role="alert"><strong>${what}:</strong> ${userText(describeError(error))}</p>` : nothing;
}

/** @param {unknown} content */
export function placeholder(content) {
  return html`<p class="placeholder">${content}</p>`;
}

/**
 * @param {string} title
 * @param {unknown} content
 * @param {unknown} [remark]
 */
export function panel(title, content, remark = nothing) {
  return html`<section class="card" aria-label=${title}><div class="card-header"><h2>${title}</h2><span class="remark">${remark}</span></div>${content}</section>`;
}

/** @param {[string, unknown][]} entries a label and a value each */
export function facts(entries) {
  return html`<dl class="facts">${entries.map(([label, value]) => html`<div><dt>${label}</dt><dd>${value}</dd></div>`)}</dl>`;
}

/**
 * @param {number} page counted from 0
 * @param {boolean} hasNext
 * @param {(step: number) => void} turn receives -1 or 1
 */
export function pager(page, hasNext, turn) {
  if (page === 0 && !hasNext) return nothing;
  // A disabled button would drop the keyboard focus on the last page.
  return html`<div class="toolbar">
    <button class="small" aria-disabled=${page === 0} @click=${() => page > 0 && turn(-1)}>Previous</button>
    <span class="muted number">Page ${page + 1}</span>
    <button class="small" aria-disabled=${!hasNext} @click=${() => hasNext && turn(1)}>Next</button>
  </div>`;
}

/**
 * Returns a listener that passes a form's text fields to the handler, in place of submitting them.
 * @param {(field: (name: string) => string) => void} handler
 * @returns {(event: SubmitEvent) => void}
 */
export function onSubmit(handler) {
  return (event) => {
    event.preventDefault();
    const data = new FormData(/** @type {HTMLFormElement} */ (event.currentTarget));
    handler((name) => String(data.get(name) ?? ''));
  };
}
