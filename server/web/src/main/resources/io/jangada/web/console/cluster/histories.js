// The histories of this member's store: its founding, and each restore, forced start or promotion since.
import { html } from '../../shared/html.js';
import { placeholder, userText } from '../ui/components.js';
import { formatInteger } from '../ui/format.js';

/**
 * @param {import('../api/types.js').History} history
 * @param {number} index 0 for the newest
 */
function row({ id, cause, forkRevision, firstRevision, timeMillis }, index) {
  return html`<tr>
    <td><span class="mono">${id}</span> ${index === 0 ? html`<span class="badge">current</span>` : ''}</td>
    <td>${userText(cause, 80)}</td>
    <td>${new Date(Number(timeMillis)).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'medium' })}</td>
    <td class="numeric">${formatInteger(forkRevision)}</td>
    <td class="numeric">${firstRevision === forkRevision ? '–' : formatInteger(firstRevision)}</td>
  </tr>`;
}

/** @param {import('../api/types.js').ClusterState} state */
export function historiesTable({ histories }) {
  if (histories.length === 0) return placeholder('This store has no history yet. A standby gets one with a copy of a source that has one.');
  return html`<div class="scroll histories" tabindex="0" role="group" aria-label="Table of histories"><table>
    <thead><tr><th>History</th><th>Origin</th><th>Began</th><th class="numeric">At revision</th><th class="numeric">Jumped to</th></tr></thead>
    <tbody>${histories.toReversed().map(row)}</tbody>
  </table></div>`;
}
