// The actions of an operator. Each asks for confirmation, and the member decides whether the user may perform it.
import { html, nothing } from '../../shared/html.js';
import { ApiError, call } from '../api/client.js';
import { pollNow } from '../poller.js';
import { userText } from '../ui/components.js';
import { confirmAction } from '../ui/dialog.js';
import { formatInteger, shorten } from '../ui/format.js';
import { isOutOfDate, leaderOf, memberName } from './health.js';
import { consoleUrls } from './links.js';

/** @typedef {import('../api/types.js').ClusterState} ClusterState */
/** @typedef {import('../api/types.js').Member} Member */

/**
 * @param {ClusterState} state
 * @returns {string} why the user cannot perform actions, or an empty string
 */
export function whyNoActions({ gatewayEnabled, access }) {
  if (isOutOfDate()) return 'Actions need a connection to this member.';
  if (!gatewayEnabled) return 'Actions are off, because this member runs with --enable-grpc-gateway=false.';
  return access.unrestricted ? '' : 'Actions need a user with the role root.';
}

/**
 * @param {ClusterState} state
 * @param {string} label
 * @param {() => void} open opens the action's dialog
 * @param {string} [subject] tells equal buttons apart for a screen reader
 */
export function actionButton(state, label, open, subject) {
  const reason = whyNoActions(state);
  return html`<button class="small" ?disabled=${reason !== ''} title=${reason || nothing}
    aria-label=${subject ? `${label}: ${subject}` : nothing} @click=${open}>${label}</button>`;
}

/**
 * @param {string} path
 * @param {object} request
 * @param {string} success
 */
async function perform(path, request, success) {
  await call(path, request);
  pollNow();
  return success;
}

/** @param {Member} member */
const decimalId = (member) => BigInt(`0x${member.id}`).toString();

/** @param {Member} member */
const shortName = (member) => shorten(memberName(member), 60);

/**
 * @param {ClusterState} state
 * @param {Member} target
 */
export function moveLeader(state, target) {
  const leader = leaderOf(state);
  if (leader?.id !== state.self) {
    confirmAction({ title: 'Only the leader can hand over', body: leader ? leaderLinks(leader) : html`<p>The cluster has no leader now.</p>` });
    return;
  }
  confirmAction({
    title: `Make ${shortName(target)} the leader?`,
    body: html`<p>This member hands over as soon as the target has its whole log. Writes pause briefly.</p>`,
    label: 'Move leader',
    run: () => perform('maintenance/transfer-leadership', { targetID: decimalId(target) }, `${shortName(target)} is now the leader.`),
  });
}

/** @param {Member} leader */
function leaderLinks(leader) {
  return html`<p>As in the API, the request has to go to the leader, ${userText(shortName(leader))}. Repeat it in that member's console.</p>
    ${consoleUrls(leader).map((url) => html`<p><a href=${url} rel="noreferrer">${userText(url)}</a></p>`)}`;
}

/** @param {Member} member */
export function promoteMember(member) {
  confirmAction({
    title: `Promote ${shortName(member)} to a voter?`,
    body: html`<p>It then counts for the quorum. The leader refuses until the learner has caught up.</p>`,
    label: 'Promote',
    run: () => perform('cluster/member/promote', { ID: decimalId(member) }, `${shortName(member)} is now a voter.`),
  });
}

/** @param {Member} member */
export function readmitMember(member) {
  confirmAction({
    title: `Re-admit ${shortName(member)}?`,
    body: html`<p>The data directory of member <code>${member.id}</code> went back in time, so the member has lost votes and acknowledged writes.
        If its current directory still exists, start it on that one instead.</p>
      <p class="notice warning">Stop every other copy of the member first. The refused directory becomes the member, and every other copy stays refused.</p>
      <p>This needs a quorum of the other members. The member votes again once it has caught up. If it has exited, start it again on the same directory.</p>`,
    label: 'Re-admit',
    destructive: true,
    run: () => perform('cluster/member/readmit', { ID: decimalId(member) }, `${shortName(member)} was re-admitted. If it has exited, start it again.`),
  });
}

/**
 * @param {unknown} error
 * @returns {never}
 */
function explainRefusedRemoval(error) {
  if (!(error instanceof ApiError) || error.message !== 'unhealthy cluster') throw error;
  throw new Error('the removal was refused, because too few of the other voters are connected for a quorum; start those that are down, or remove them first', { cause: error });
}

/**
 * @param {ClusterState} state
 * @param {Member} member
 */
export function removeMember(state, member) {
  const voters = state.members.filter((other) => other.voter && other !== member).length;
  confirmAction({
    title: `Remove ${shortName(member)} from the cluster?`,
    body: html`<p>Member <code>${member.id}</code> stops, and cannot rejoin with its data.
        The quorum is then ${Math.floor(voters / 2) + 1} of ${voters} ${voters === 1 ? 'voter' : 'voters'}.</p>
      ${member.id === state.self ? html`<p class="notice warning">This member serves the console, so the page will lose its connection.</p>` : nothing}`,
    label: 'Remove member',
    destructive: true,
    run: () => perform('cluster/member/remove', { ID: decimalId(member) }, `${shortName(member)} was removed.`).catch(explainRefusedRemoval),
  });
}

/** @param {ClusterState} state */
export function compact({ store }) {
  confirmAction({
    title: 'Compact the history?',
    body: html`<p>All members discard the versions that were replaced or deleted up to this revision. Watches that are further behind are cancelled. This cannot be undone.</p>
      <label class="field">Revision <input name="revision" inputmode="numeric" pattern="[1-9][0-9]*" required value=${store.revision}></label>`,
    label: 'Compact',
    destructive: true,
    run: ({ field }) => perform('kv/compaction', { revision: field('revision') }, `Compacted to revision ${formatInteger(field('revision'))}.`),
  });
}

export function disarm() {
  confirmAction({
    title: 'Disarm the alarm?',
    body: html`<p>The cluster accepts writes again. The alarm returns if the store is still at its quota or a disk is still full, so delete keys and compact first.</p>`,
    label: 'Disarm',
    run: () => perform('maintenance/alarm', { action: 'DEACTIVATE', alarm: 'NOSPACE' }, 'The alarm was disarmed.'),
  });
}
