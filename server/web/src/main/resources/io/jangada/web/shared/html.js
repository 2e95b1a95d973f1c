// The template library. It inserts every value as text or as an attribute value, never as markup.
export { html, nothing, render, svg } from '../vendor/lit-html/lit-html.js';
export { classMap } from '../vendor/lit-html/directives/class-map.js';
export { live } from '../vendor/lit-html/directives/live.js';
export { ref } from '../vendor/lit-html/directives/ref.js';
export { repeat } from '../vendor/lit-html/directives/repeat.js';

/** @typedef {import('../vendor/lit-html/lit-html.js').TemplateResult} Template */
