// The table of members, with their log positions and their actions.
import { html, nothing, repeat } from '../../shared/html.js';
import { badge, userText } from '../ui/components.js';
import { formatInteger } from '../ui/format.js';
import { actionButton, moveLeader, promoteMember, readmitMember, removeMember } from './actions.js';
import { healthOf, isRefusedHere, leaderOf, memberName, progressOf, roleOf } from './health.js';

/** @typedef {import('../api/types.js').ClusterState} ClusterState */
/** @typedef {import('../api/types.js').Member} Member */

/** @type {{label: string, value: (member: Member, state: ClusterState) => string | undefined}[]} */
const NUMBER_COLUMNS = [
  { label: 'Term', value: (member) => member.report?.term },
  { label: 'Commit', value: (member) => member.report?.commitIndex },
  { label: 'Applied', value: (member) => member.report?.appliedIndex },
  { label: 'Match', value: (member, state) => progressOf(state, member)?.matchIndex },
  { label: 'Lag', value: (member, state) => progressOf(state, member)?.lag },
  { label: 'Apply lag', value: (member, state) => progressOf(state, member)?.appliedLag },
];

/**
 * @param {ClusterState} state
 * @param {Member} member
 */
function row(state, member) {
  const name = memberName(member);
  const role = roleOf(state, member);
  const health = healthOf(state, member);
  const canTakeOver = member.voter && role !== 'Leader' && !isRefusedHere(member) && health.text !== 'Unreachable';
  const damaged = member.report?.storage?.awaitsSnapshot || member.report?.storage?.damagedEntries;
  const numbers = NUMBER_COLUMNS.map(({ label, value }) => {
    const number = value(member, state);
    return html`<td class="numeric" data-label=${label}>${number === undefined ? '–' : formatInteger(number)}</td>`;
  });
  return html`<tr>
    <th scope="row" class="member">
      ${userText(member.name || 'Unnamed', 60)} ${member.id === state.self ? html`<span class="muted self">this member</span>` : nothing}
      <span class="muted mono">${member.id}</span>
    </th>
    <td>${badge(role === 'Leader' ? 'accent' : 'neutral', role)}</td>
    <td class="health-cell">${badge(health.tone, health.text)} ${damaged ? badge('warning', 'Damaged') : nothing}</td>
    <td data-label="Version">${member.release || '–'}</td>
    ${numbers}
    <td class="actions">
      ${isRefusedHere(member) ? actionButton(state, 'Re-admit', () => readmitMember(member), name) : nothing}
      ${member.learner ? actionButton(state, 'Promote', () => promoteMember(member), name) : nothing}
      ${canTakeOver ? actionButton(state, 'Make leader', () => moveLeader(state, member), name) : nothing}
      ${actionButton(state, 'Remove', () => removeMember(state, member), name)}
    </td>
  </tr>`;
}

/** @param {ClusterState} state */
export function membersTable(state) {
  const leader = leaderOf(state);
  const age = (Number(state.reportsAgeMillis) / 1000).toFixed(1);
  return html`<div class="scroll" tabindex="0" role="group" aria-label="Table of members"><table class="members">
      <thead><tr>
        <th>Member</th><th>Role</th><th>Health</th><th>Version</th>
        ${NUMBER_COLUMNS.map(({ label }) => html`<th class="numeric">${label}</th>`)}
        <th><span class="visually-hidden">Actions</span></th>
      </tr></thead>
      <tbody>${repeat(state.members, (member) => member.id, (member) => row(state, member))}</tbody>
    </table></div>
    <p class="footnote">
      ${state.members.length > 1 ? `The other members were asked ${age} s before this view.` : nothing}
      ${leader?.report
        ? html`Match index, lag and apply lag, in log entries, come from the leader ${userText(memberName(leader), 40)}.`
        : 'Only a leader knows match indexes and lag, and none has responded.'}
    </p>`;
}
