// Words and classes that several views share.
/** @import { Frame, ServerView } from './types.js' */

const ROLES = { FOLLOWER: 'follower', PRE_CANDIDATE: 'pre-candidate', CANDIDATE: 'candidate', LEADER: 'leader' };

/**
 * The leader with the highest term, whose view of the cluster the page prefers.
 * @param {Frame} frame
 */
export function newestLeader(frame) {
  return frame.servers.filter((server) => server.role === 'LEADER').sort((a, b) => b.term - a.term)[0];
}

/**
 * @param {ServerView} server
 * @param {Frame} frame
 * @returns {'voter' | 'learner' | 'not a member'}
 */
export function membership(server, frame) {
  const { voters, outgoing, learners } = (newestLeader(frame) ?? server).configuration;
  if (voters.includes(server.name) || outgoing.includes(server.name)) return 'voter';
  return learners.includes(server.name) ? 'learner' : 'not a member';
}

/**
 * @param {ServerView} server
 * @param {Frame} frame
 */
export function stateLabel(server, frame) {
  if (server.condition === 'STOPPED') return 'stopped';
  if (server.condition === 'POWERED_OFF') return 'powered off';
  if (!server.role) return 'unknown';
  const member = membership(server, frame);
  return server.role === 'FOLLOWER' && member !== 'voter' ? member : ROLES[server.role];
}

/** @type {(term: number) => string} */
export const termClass = (term) => (term > 0 ? `term-${term % 6}` : 'term-none');

/** @type {(micros: number) => string} */
export const formatTime = (micros) => (micros < 10_000_000 ? `${(micros / 1000).toFixed(1)} ms` : `${(micros / 1e6).toFixed(3)} s`);

/**
 * The set of servers as an action's target.
 * @param {string[]} ids
 */
export const serverSet = (ids) => ids.reduce((set, id) => set | (1 << (Number(id) - 1)), 0);
