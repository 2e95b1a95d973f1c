// The cluster view: a summary, the members, charts, the timeline and maintenance.
import { html, nothing } from '../../shared/html.js';
import { connection } from '../poller.js';
import { panel, SYMBOLS, userText } from '../ui/components.js';
import { formatBytes, formatInteger } from '../ui/format.js';
import { actionButton, compact, disarm, whyNoActions } from './actions.js';
import { downloadBackup } from './backup.js';
import { charts } from './charts.js';
import { backupNotice, backupSummary } from './continuous-backup.js';
import { clusterHealth, isRefusedHere, leaderOf, memberName, selfOf } from './health.js';
import { membersTable } from './members.js';
import { memoryKinds, memoryTotal } from './memory.js';
import { ring } from './ring.js';
import { standbyNotice } from './standby.js';
import { timeline } from './timeline.js';

/** @typedef {import('../api/types.js').ClusterState} ClusterState */

/**
 * @param {ClusterState} state
 * @returns {string[]} such as "NOSPACE on a, b"
 */
function activeAlarms({ members }) {
  const names = new Set(members.flatMap((member) => member.report?.alarms ?? []));
  return [...names].map((alarm) => `${alarm} on ${members.filter((member) => member.report?.alarms.includes(alarm)).map(memberName).join(', ')}`);
}

/** @param {import('../api/types.js').Member} member */
function notReadyNotice(member) {
  const reason = member.report?.notReady?.reason;
  if (!reason) return nothing;
  return html`<p class="notice warning"><strong>${userText(memberName(member), 40)} is not ready:</strong> ${userText(reason, 1000)}</p>`;
}

/** @param {import('../api/types.js').Member} member */
function refusedNotice(member) {
  const name = userText(memberName(member), 40);
  if (member.report?.notReady?.cause === 'REFUSED') return html`<p class="notice warning">To re-admit ${name}, open the console of a healthy member.</p>`;
  if (!isRefusedHere(member)) return nothing;
  return html`<p class="notice warning"><strong>The data directory of ${name} is refused,</strong> because it was wiped, rolled back or cloned.
    Start the member on its current directory, or re-admit it.</p>`;
}

/** @param {ClusterState} state */
function notices(state) {
  const self = selfOf(state);
  const leaderless = html`<p class="notice warning" role="alert"><strong>${userText(memberName(self), 40)} knows no leader.</strong>
    It cannot serve writes or linearizable reads. The console shows what it has stored, which may be out of date.</p>`;
  return html`${self.report.leader ? nothing : leaderless}
    ${state.members.map(notReadyNotice)}
    ${state.members.map(refusedNotice)}
    ${standbyNotice(state)}
    ${backupNotice(state)}
    ${activeAlarms(state).map((alarm) => html`<p class="notice danger" role="alert"><strong>Alarm ${userText(alarm)}.</strong>
      Writes that need space are rejected. Delete keys and compact, or free disk space.</p>`)}`;
}

/** @param {ClusterState} state */
function summary(state) {
  /** @type {ReturnType<typeof clusterHealth>} */
  const health = connection.error ? { tone: 'warning', text: 'Unknown', detail: 'this view is out of date' } : clusterHealth(state);
  const leader = leaderOf(state);
  const { report } = selfOf(state);
  const { store } = state;
  const tiles = [
    ['Status', html`<span class="tone ${health.tone}"><span aria-hidden="true">${SYMBOLS[health.tone]} </span>${health.text}</span>`, health.detail],
    ['Leader', leader ? userText(memberName(leader), 24) : 'None', `term ${formatInteger((leader?.report ?? report).term)}`],
    ['Commit index', formatInteger(report.commitIndex), `${formatInteger(report.appliedIndex)} applied`],
    ['Keys', formatInteger(store.keys), `at revision ${formatInteger(store.revision)}`],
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
    ['Alarms', userText(alarms.join('; ') || 'None active'), alarms.some((alarm) => alarm.startsWith('NOSPACE')) ? actionButton(state, 'Disarm', disarm) : nothing],
    ['Storage', storageHealth(state), nothing],
    ['History', history, actionButton(state, 'Compact', () => compact(state))],
    ['Continuous backup', backupSummary(state), nothing],
    ['Backup', `The store holds ${formatBytes(Number(store.bytes))}`, actionButton(state, 'Download backup', () => downloadBackup(state))],
  ];
  return html`<ul class="tasks">${rows.map(([title, text, button]) => html`<li><div class="grow"><h3>${title}</h3><p class="muted">${text}</p></div>${button}</li>`)}</ul>
    ${whyNoActions(state) ? html`<p class="footnote">${whyNoActions(state)}</p>` : nothing}`;
}

/** @param {ClusterState} state */
export function clusterView(state) {
  return html`<h1 class="visually-hidden">Cluster</h1>
    ${notices(state)}
    ${summary(state)}
    ${panel('Members', html`<div class="membership">${ring(state)}<div>${membersTable(state)}</div></div>`,
      html`Cluster <span class="mono">${state.clusterId}</span> · cluster version ${state.clusterVersion}`)}
    ${charts(state)}
    <div class="panels">
      ${panel('Timeline', timeline(state), html`As ${userText(memberName(selfOf(state)), 40)} has seen it since its start`)}
      ${panel('Maintenance', maintenance(state))}
    </div>
    ${panel('Memory', memoryKinds(state), memoryTotal(state))}`;
}
