// What needs an operator's attention, with the members' own reasons.
import { html, nothing } from '../../shared/html.js';
import { userText } from '../ui/components.js';
import { backupNotice } from './continuous-backup.js';
import { isCutOff, isRefusedHere, leaderOf, memberName, reachesMajority, selfOf } from './health.js';
import { otherConsoles } from './links.js';

/** @typedef {import('../api/types.js').ClusterState} ClusterState */
/** @typedef {import('../api/types.js').Member} Member */

/** @type {Record<string, unknown>} */
const ALARM_ADVICE = {
  NOSPACE: 'Writes that need space are rejected. Delete keys and compact, or free disk space.',
  CORRUPT: html`The members' stores differ. Start the voters that are down. If a majority agrees, the outvoted member rebuilds its store by itself.
    Otherwise stop the clients, and follow "Stores that differ" in the manual's page on recovery.`,
};

/**
 * @param {ClusterState} state
 * @returns {{name: string, text: string}[]} with a text such as "NOSPACE on a, b"
 */
export function activeAlarms({ members }) {
  /** @param {Member} member */
  const namesOn = ({ report }) => [...report?.alarms ?? [], ...(report?.historyAlarms ?? []).map(({ kind }) => kind.replace('_', ' '))];
  return [...new Set(members.flatMap(namesOn))].map((name) => (
    { name, text: `${name} on ${members.filter((member) => namesOn(member).includes(name)).map(memberName).join(', ')}` }));
}

/** @param {ClusterState} state */
function alarmNotices(state) {
  const historyAlarms = state.members.flatMap((member) => member.report?.historyAlarms ?? []);
  return activeAlarms(state).map(({ name, text }) => {
    const reasons = new Set(historyAlarms.filter((alarm) => alarm.text.startsWith(`${name}: `)).map((alarm) => alarm.text.slice(name.length + 2)));
    return html`<p class="notice danger" role="alert"><strong>Alarm ${userText(text)}.</strong>
      ${ALARM_ADVICE[name]}${[...reasons].map((reason) => html`<span class="reason">${userText(reason, 2000)}</span>`)}</p>`;
  });
}

/**
 * A member without a leader cannot tell a lost quorum from its own isolation, so its advice is shown only if the others have none either.
 * @param {ClusterState} state
 * @param {Member} member
 */
function notReadyNotice(state, member) {
  const name = userText(memberName(member), 40);
  const notReady = member.report?.notReady;
  const leader = leaderOf(state);
  if (leader && isCutOff(state, member) && (!notReady || (notReady.cause === 'NO_LEADER' && !notReady.stage))) {
    return html`<p class="notice warning"><strong>${name} is cut off from the leader ${userText(memberName(leader), 40)}.</strong>
      The others carry on without it. Check the network between the two, in both directions.</p>`;
  }
  return notReady ? html`<p class="notice warning"><strong>${name} is not ready:</strong> ${userText(notReady.reason, 1000)}</p>` : nothing;
}

/** @param {Member} member */
function refusedNotice(member) {
  const name = userText(memberName(member), 40);
  if (member.report?.notReady?.cause === 'REFUSED') return html`<p class="notice warning">To re-admit ${name}, open the console of a healthy member.</p>`;
  if (!isRefusedHere(member)) return nothing;
  return html`<p class="notice warning"><strong>The data directory of ${name} is refused,</strong> because it was wiped, rolled back or cloned.
    Start the member on its current directory, or re-admit it.</p>`;
}

/** @param {ClusterState} state */
function leaderlessNotice(state) {
  const self = selfOf(state);
  if (self.report.leader) return nothing;
  const isolated = !leaderOf(state) && !reachesMajority(state);
  return html`<p class="notice warning" role="alert"><strong>${userText(memberName(self), 40)} knows no leader.</strong>
    It cannot serve writes or linearizable reads. The console shows what it has stored, which may be out of date.
    ${isolated ? 'It reaches no majority: the others may be down, or may carry on without it. Ask them before you recover from a lost quorum.' : nothing}
    ${otherConsoles(state)}</p>`;
}

/** @param {ClusterState} state */
export function notices(state) {
  return html`${leaderlessNotice(state)}
    ${alarmNotices(state)}
    ${state.members.map((member) => notReadyNotice(state, member))}
    ${state.members.map(refusedNotice)}
    ${backupNotice(state)}`;
}
