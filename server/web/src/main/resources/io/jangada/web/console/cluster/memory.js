// This member's memory account, by kind.
import { html, nothing } from '../../shared/html.js';
import { badge } from '../ui/components.js';
import { formatBytes, formatInteger } from '../ui/format.js';

/** @typedef {import('../api/types.js').ClusterState} ClusterState */

/** @param {ClusterState} state */
export function memoryTotal({ memory }) {
  const used = memory.kinds.reduce((sum, { usedBytes }) => sum + Number(usedBytes), 0);
  return `${formatBytes(used)} of this member's account of ${formatBytes(Number(memory.accountBytes))} in use`;
}

/** @param {ClusterState} state */
export function memoryKinds({ memory }) {
  return html`<dl class="memory">${memory.kinds.map(({ kind, usedBytes, maxBytes, waitingCalls }) => html`<div>
    <dt>${kind}</dt>
    <dd class="number">${formatBytes(Number(usedBytes))} <span class="muted">of ${formatBytes(Number(maxBytes))}</span>
      ${waitingCalls > 0 ? badge('warning', `${formatInteger(waitingCalls)} waiting`) : nothing}
      <progress aria-label="Use of ${kind}" max=${maxBytes} value=${usedBytes}></progress></dd>
  </div>`)}</dl>
  <p class="footnote">The kinds share one pool, so they cannot all reach their limits at once.</p>`;
}
