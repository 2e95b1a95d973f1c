// The five safety properties, with the number of times the simulator's oracle has checked each.
/** @import { Frame } from './types.js' */
import { html, nothing } from '../shared/html.js';

const PROPERTIES = [
  ['Election Safety', 'No term has two leaders.'],
  ['Leader Append-Only', 'A leader never changes its entries.'],
  ['Log Matching', 'Same index and term, same history.'],
  ['Leader Completeness', 'A new leader has all that is committed.'],
  ['State Machine Safety', 'One index commits only one entry.'],
];

/** @param {Frame} frame */
export function safety({ comparisons, violation }) {
  if (comparisons.length === 0) return nothing;
  return html`<section class="safety" aria-label="Safety properties">
    ${PROPERTIES.map(([name, meaning], i) => {
      const violated = violation?.invariant === `I${i + 1}`;
      const count = comparisons[i] ?? 0;
      return html`<div class="card property ${violated ? 'violated' : ''}" role="group" aria-label=${name}>
        <h2>${name}</h2>
        <span class="badge number ${violated ? 'danger' : count > 0 ? 'good' : ''}">${violated ? '✕ violated' : `✓ ${count} ${count === 1 ? 'check' : 'checks'}`}</span>
        <p class="muted">${meaning}</p>
      </div>`;
    })}
  </section>`;
}
