// Names the roles and the health that the members have reported. The page has no thresholds of its own for them.
import { connection } from '../poller.js';

/** @typedef {import('../api/types.js').ClusterState} ClusterState */
/** @typedef {import('../api/types.js').Member} Member */
/** @typedef {{tone: import('../ui/components.js').Tone, text: string}} Health */

/** @type {Record<string, Health>} by the cause that a member gives for not being ready */
const CAUSES = {
  NO_LEADER: { tone: 'warning', text: 'No leader' },
  CATCHING_UP: { tone: 'warning', text: 'Catching up' },
  BEHIND: { tone: 'warning', text: 'Behind' },
  STALLED: { tone: 'danger', text: 'Stalled' },
  REPAIRING: { tone: 'danger', text: 'Repairing' },
  UNVERIFIED: { tone: 'warning', text: 'Unverified' },
  STOPPED: { tone: 'danger', text: 'Stopped' },
};

/** @type {Record<string, Health>} */
const STANDBY_STATES = {
  copying: { tone: 'warning', text: 'Copying' },
  following: { tone: 'good', text: 'Following' },
  interrupted: { tone: 'warning', text: 'Interrupted' },
  stopped: { tone: 'danger', text: 'Not following' },
  promoting: { tone: 'warning', text: 'Promoting' },
  fenced: { tone: 'danger', text: 'Fenced' },
};

/** Whether the last poll has failed, so that the state says nothing about the present. */
export function isOutOfDate() {
  return connection.error !== undefined;
}

/** @param {{id: string, name: string}} member */
export function memberName(member) {
  return member.name || member.id;
}

/**
 * Returns the member whose view this is. The state always lists it.
 * @param {ClusterState} state
 */
export function selfOf(state) {
  return /** @type {Member & {report: import('../api/types.js').Report}} */ (state.members.find((member) => member.id === state.self));
}

/**
 * Returns the member that says it leads, unless another has seen a later term.
 * @param {ClusterState} state
 */
export function leaderOf(state) {
  const terms = state.members.map((member) => BigInt(member.report?.term ?? 0));
  const leader = state.members.find(({ report }) => report?.role === 'LEADER' && terms.every((term) => term <= BigInt(report.term)));
  // The leader's report may be late, or this member may not reach it.
  const named = state.members.map(({ report }) => report && terms.every((term) => term <= BigInt(report.term)) && report.leader);
  return leader ?? state.members.find((member) => !member.report && named.includes(member.id));
}

/**
 * Returns the leader's view of a member.
 * @param {ClusterState} state
 * @param {Member} member
 */
export function progressOf(state, member) {
  return leaderOf(state)?.report?.followers.find((follower) => follower.id === member.id);
}

/**
 * @param {ClusterState} state
 * @param {Member} member
 */
export function roleOf(state, member) {
  if (member.learner) return 'Learner';
  if (!member.voter) return 'Joining';
  if (isOutOfDate()) return 'Voter';
  if (member === leaderOf(state)) return 'Leader';
  /** @type {Record<string, string>} */
  const names = { LEADER: 'Former leader', FOLLOWER: 'Follower', CANDIDATE: 'Candidate', PRE_CANDIDATE: 'Pre-candidate' };
  return names[member.report?.role ?? ''] ?? 'Voter';
}

/**
 * Whether the member of this view refuses the other one. If that one reports, only a clone of it was refused.
 * @param {Member} member
 */
export function isRefusedHere(member) {
  return member.refused && !member.report;
}

/**
 * Whether the member responds, but has no contact with the leader that the others have.
 * @param {ClusterState} state
 * @param {Member} member
 */
export function isCutOff(state, member) {
  const leader = leaderOf(state);
  if (!member.report || !leader) return false;
  return leader.report ? progressOf(state, member)?.responsive === false : !member.report.leader;
}

/**
 * Prefers the leader's report, because only the leader talks to the source.
 * @param {ClusterState} state
 */
export function standbyReport(state) {
  return [leaderOf(state), ...state.members].find((member) => member?.report?.standby)?.report?.standby;
}

/**
 * @param {import('../api/types.js').StandbyReport} standby
 * @returns {Health | undefined} nothing after a promotion that has left no problem
 */
export function standbyHealth({ state, refusesReads, hasProblem }) {
  if (state === 'promoted') return hasProblem ? { tone: 'danger', text: 'Needs attention' } : undefined;
  if (refusesReads && state !== 'fenced') return { tone: 'danger', text: 'No copy' };
  const health = STANDBY_STATES[state] ?? { tone: 'warning', text: 'Standby' };
  return hasProblem && health.tone === 'good' ? { ...health, tone: 'warning' } : health;
}

/**
 * @param {import('../api/types.js').Report} report
 * @param {boolean} cutOff
 * @returns {Health | undefined} what the member reports against itself
 */
function faultOf({ notReady, alarms, historyAlarms, standby }, cutOff) {
  if (historyAlarms?.some((alarm) => alarm.unhealthy)) return { tone: 'danger', text: 'Alarm' };
  if (notReady?.cause === 'REFUSED') return { tone: 'danger', text: 'Refused' };
  if (notReady?.stage) return { tone: 'danger', text: `Stalled: ${notReady.stage}` };
  if (alarms.length > 0) return { tone: 'danger', text: 'Alarm' };
  if (cutOff) return { tone: 'danger', text: 'Cut off' };
  if (standby?.refusesReads && (!notReady || notReady.cause === 'CATCHING_UP')) return standbyHealth(standby);
  return notReady && (CAUSES[notReady.cause] ?? { tone: 'warning', text: 'Not ready' });
}

/**
 * @param {ClusterState} state
 * @param {Member} member
 * @returns {Health | undefined}
 */
function memberFault(state, member) {
  if (isRefusedHere(member)) return { tone: 'danger', text: 'Refused' };
  if (member.report) return faultOf(member.report, isCutOff(state, member));
  if (!member.name) return { tone: 'warning', text: 'Not started' };
  return progressOf(state, member)?.responsive ? { tone: 'warning', text: 'No report' } : { tone: 'danger', text: 'Unreachable' };
}

/**
 * "Healthy" means that a write would succeed, so a member of a standby has the standby's state in its place.
 * @param {ClusterState} state
 * @param {Member} member
 * @returns {Health}
 */
export function healthOf(state, member) {
  if (isOutOfDate()) return member.id === state.self ? { tone: 'danger', text: 'Unreachable' } : { tone: 'neutral', text: 'Unknown' };
  const standby = standbyReport(state);
  const following = standby && standby.state !== 'promoted' ? standbyHealth(standby) : undefined;
  return memberFault(state, member) ?? following ?? { tone: 'good', text: 'Healthy' };
}

/** @param {ClusterState} state */
function countVoters(state) {
  const voters = state.members.filter((member) => member.voter);
  return { all: voters.length, responding: voters.filter((member) => member.report || progressOf(state, member)?.responsive).length };
}

/** @param {ClusterState} state */
export function reachesMajority(state) {
  const { all, responding } = countVoters(state);
  return responding * 2 > all;
}

/**
 * @param {ClusterState} state
 * @returns {Health & {detail: string}}
 */
export function clusterHealth(state) {
  if (isOutOfDate()) return { tone: 'warning', text: 'Unknown', detail: 'this view is out of date' };
  const { all, responding } = countVoters(state);
  const detail = `${responding} of ${all} voters respond`;
  if (!leaderOf(state)) return { tone: 'danger', text: reachesMajority(state) ? 'No leader' : 'Cut off', detail };
  if (state.members.some(({ report }) => report?.alarms.length || report?.historyAlarms?.length)) return { tone: 'danger', text: 'Alarm', detail };
  const report = standbyReport(state);
  const standby = report && standbyHealth(report);
  if (standby && standby.tone !== 'good') return { ...standby, detail };
  if (state.members.some((member) => memberFault(state, member))) return { tone: 'warning', text: 'Degraded', detail };
  return { tone: 'good', text: standby?.text ?? 'Healthy', detail };
}
