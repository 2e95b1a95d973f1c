// The cluster view: a summary, the members, charts, the timeline and maintenance.
import { html, nothing } from '../../shared/html.js';
import { panel, SYMBOLS, userText } from '../ui/components.js';
import { formatBytes, formatInteger } from '../ui/format.js';
import { actionButton, compact, disarm, whyNoActions } from './actions.js';
import { downloadBackup } from './backup.js';
import { charts } from './charts.js';
import { backupSummary, backupTile } from './continuous-backup.js';
import { clusterHealth, isOutOfDate, leaderOf, memberName, selfOf } from './health.js';
import { historiesTable } from './histories.js';
import { membersTable } from './members.js';
import { memoryKinds, memoryTotal } from './memory.js';
import { activeAlarms, notices } from './notices.js';
import { ring } from './ring.js';
import { standbyTile } from './standby.js';
import { timeline } from './timeline.js';

/** @typedef {import('../api/types.js').ClusterState} ClusterState */

/** @param {ClusterState} state */
function summary(state) {
  const health = clusterHealth(state);
  const leader = leaderOf(state);
  const { report } = selfOf(state);
  const { store } = state;
  const tiles = [
    ['Status', html`<span class="tone ${health.tone}"><span aria-hidden="true">${SYMBOLS[health.tone]} </span>${health.text}</span>`, health.detail],
    ['Leader', isOutOfDate() ? 'Unknown' : leader ? userText(memberName(leader), 24) : 'None known', `term ${formatInteger((leader?.report ?? report).term)}`],
    ['Commit index', formatInteger(report.commitIndex), `${formatInteger(report.appliedIndex)} applied`],
    ['Keys', formatInteger(store.keys), `at revision ${formatInteger(store.revision)}`],
    ...[...standbyTile(state), ...backupTile(state)].map((tile) => (isOutOfDate() ? [tile[0], 'Unknown', health.detail] : tile)),
  ];
  return html`<dl class="summary">
    ${tiles.map(([label, value, detail]) => html`<div class="card"><dt>${label}</dt><dd class="value">${value}</dd><dd class="muted">${detail}</dd></div>`)}
  </dl>`;
}

/**
 * Sums up the storage health of the members that report it.
 * @param {ClusterState} state
 */
function storageHealth({ members }) {
  const reports = members.flatMap((member) => member.report?.storage ?? []);
  /** @param {'damagedEntries' | 'repairedEntries' | 'scrubPasses'} field */
  const total = (field) => formatInteger(String(reports.reduce((sum, storage) => sum + BigInt(storage[field]), 0n)));
  const rebuilding = members.filter((member) => member.report?.storage?.awaitsSnapshot).map(memberName);
  return html`Log entries: ${total('damagedEntries')} damaged, ${total('repairedEntries')} repaired · scrub passes: ${total('scrubPasses')}
    ${rebuilding.length > 0 ? html`· rebuilding the store of ${userText(rebuilding.join(', '))}` : nothing}`;
}

/** @param {ClusterState} state */
function maintenance(state) {
  const { store } = state;
  const alarms = activeAlarms(state);
  const history = store.compactRevision === '0' ? 'Never compacted' : `Compacted to revision ${formatInteger(store.compactRevision)}`;
  const rows = [
    ['Alarms', userText(alarms.map(({ text }) => text).join('; ') || 'None active'), alarms.some(({ name }) => name === 'NOSPACE') ? actionButton(state, 'Disarm', disarm) : nothing],
    ['Storage', storageHealth(state), nothing],
    ['Compaction', history, actionButton(state, 'Compact', () => compact(state))],
    ['Continuous backup', backupSummary(state), nothing],
    ['Backup', `The store holds ${formatBytes(Number(store.bytes))}`, actionButton(state, 'Download backup', () => downloadBackup(state))],
  ];
  return html`<ul class="tasks">${rows.map(([title, text, button]) => html`<li><div class="grow"><h3>${title}</h3><p class="muted">${text}</p></div>${button}</li>`)}</ul>
    ${whyNoActions(state) ? html`<p class="footnote">${whyNoActions(state)}</p>` : nothing}`;
}

/** @param {ClusterState} state */
export function clusterView(state) {
  return html`<h1 class="visually-hidden">Cluster</h1>
    ${isOutOfDate() ? nothing : notices(state)}
    ${summary(state)}
    ${panel('Members', html`<div class="membership">${ring(state)}<div>${membersTable(state)}</div></div>`,
      html`Cluster <span class="mono">${state.clusterId}</span> · cluster version ${state.clusterVersion}`)}
    ${charts(state)}
    <div class="panels">
      ${panel('Timeline', timeline(state), html`As ${userText(memberName(selfOf(state)), 40)} has seen it since its start`)}
      ${panel('Maintenance', maintenance(state))}
    </div>
    ${panel('Histories', historiesTable(state), 'A restore, a forced start or a promotion begins a new one')}
    ${panel('Memory', memoryKinds(state), memoryTotal(state))}`;
}
