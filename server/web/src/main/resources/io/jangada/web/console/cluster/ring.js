// Draws the members in a ring, with a line from the leader to each follower.
import { html, nothing, svg } from '../../shared/html.js';
import { SYMBOLS } from '../ui/components.js';
import { shorten } from '../ui/format.js';
import { healthOf, isOutOfDate, leaderOf, memberName, progressOf, roleOf } from './health.js';

/** @typedef {import('../api/types.js').ClusterState} ClusterState */
/** @typedef {import('../api/types.js').Member} Member */

const NODE_RADIUS = 33;

/** The room that the labels need beyond a node's centre. */
const MARGIN = 80;

/** @param {ClusterState} state */
export function ring(state) {
  const count = state.members.length;
  const radius = count === 1 ? 0 : Math.max(98, count * 21);
  /** @param {Member} member */
  const place = (member) => {
    const angle = (2 * Math.PI * state.members.indexOf(member)) / count;
    return { x: radius * Math.sin(angle), y: -radius * Math.cos(angle) };
  };
  const leader = leaderOf(state);
  const links = state.members.map((member) => {
    const progress = progressOf(state, member);
    if (!leader || !progress || isOutOfDate()) return nothing;
    const [from, to] = [place(leader), place(member)];
    return svg`<line class=${progress.responsive ? 'link' : 'link broken'} x1=${from.x} y1=${from.y} x2=${to.x} y2=${to.y}></line>`;
  });
  const halfWidth = Math.max(180, radius + MARGIN);
  const bottom = Math.max(radius + 4, ...state.members.map((member) => place(member).y + MARGIN));
  const description = state.members.map((member) => `${memberName(member)}: ${roleOf(state, member)}, ${healthOf(state, member).text}`);
  return html`<svg class="ring" role="img" aria-label=${description.join('. ')}
      viewBox="${-halfWidth} ${-radius - MARGIN} ${2 * halfWidth} ${radius + MARGIN + bottom}">
    <circle class="orbit" r=${radius}></circle>
    ${links}
    ${state.members.map((member) => node(state, member, place(member)))}
  </svg>`;
}

/**
 * @param {ClusterState} state
 * @param {Member} member
 * @param {{x: number, y: number}} centre
 */
function node(state, member, { x, y }) {
  const role = roleOf(state, member);
  const health = healthOf(state, member);
  const kind = role === 'Leader' ? 'leader' : member.report && !isOutOfDate() ? 'responding' : 'silent';
  // Names often differ only at their end.
  const name = memberName(member).replace(/^(.{4}).{3,}(.{4})$/su, '$1…$2');
  const labelY = y < -1 ? -NODE_RADIUS - 26 : NODE_RADIUS + 19;
  return svg`<g class="node ${kind}" transform="translate(${x} ${y})">
    <circle class="body" r=${NODE_RADIUS}></circle>
    <text class=${name.length > 7 ? 'name long' : 'name'} y="0">${name}</text>
    <text class="term" y="15">${member.report ? `term ${member.report.term}` : 'no report'}</text>
    <g class="health ${health.tone}" transform="translate(25 -23)"><circle r="10"></circle><text y="4">${SYMBOLS[health.tone]}</text></g>
    <text class="role" y=${labelY}>${role === 'Leader' ? '★ Leader' : role}</text>
    <text class="detail" y=${labelY + 15}>${[health.text, shorten(member.release, 10)].filter(Boolean).join(' · ')}</text>
  </g>`;
}
