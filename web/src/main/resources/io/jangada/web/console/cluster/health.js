// Derives roles and health from what the members have reported.

/** @typedef {import('../api/types.js').ClusterState} ClusterState */
/** @typedef {import('../api/types.js').Member} Member */
/** @typedef {{tone: import('../ui/components.js').Tone, text: string}} Health */

/** A follower with more entries to receive or to apply than this counts as lagging. */
const LAG_ENTRIES_MAX = 5000n;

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
  // The leader's report may be late.
  return leader ?? state.members.find((member) => !member.report && member.id === selfOf(state).report.leader);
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
 * @param {ClusterState} state
 * @param {Member} member
 * @returns {Health}
 */
export function healthOf(state, member) {
  const { report } = member;
  const progress = progressOf(state, member);
  if (isRefusedHere(member)) return { tone: 'danger', text: 'Refused' };
  if (!report && !member.name) return { tone: 'warning', text: 'Not started' };
  if (!report) return progress?.responsive ? { tone: 'warning', text: 'No report' } : { tone: 'danger', text: 'Unreachable' };
  if (report.notReady?.cause === 'REFUSED') return { tone: 'danger', text: 'Refused' };
  if (report.notReady?.stage) return { tone: 'danger', text: `Stalled: ${report.notReady.stage}` };
  if (report.alarms.length > 0) return { tone: 'danger', text: 'Alarm' };
  if (report.storage?.awaitsSnapshot || report.storage?.damagedEntries) return { tone: 'danger', text: 'Damaged' };
  if (!report.leader) return { tone: 'warning', text: 'No leader' };
  if (progress && !progress.responsive) return { tone: 'danger', text: 'Cut off' };
  if (!report.caughtUp) return { tone: 'warning', text: 'Catching up' };
  const unapplied = BigInt(report.commitIndex) - BigInt(report.appliedIndex);
  if (BigInt(progress?.lag ?? 0) + unapplied > LAG_ENTRIES_MAX) return { tone: 'warning', text: 'Lagging' };
  if (report.notReady) return { tone: 'warning', text: 'Not ready' };
  return { tone: 'good', text: 'Healthy' };
}

/**
 * @param {ClusterState} state
 * @returns {Health & {detail: string}}
 */
export function clusterHealth(state) {
  const voters = state.members.filter((member) => member.voter);
  const silent = voters.filter((member) => !member.report && !progressOf(state, member)?.responsive);
  const responding = voters.length - silent.length;
  const detail = `${responding} of ${voters.length} voters respond`;
  if (!leaderOf(state)) return { tone: 'danger', text: responding * 2 > voters.length ? 'No leader' : 'No quorum', detail };
  const doubtful = state.members.filter((member) => healthOf(state, member).tone !== 'good');
  if (doubtful.length === 0) return { tone: 'good', text: 'Healthy', detail };
  return { tone: 'warning', text: 'Degraded', detail };
}
