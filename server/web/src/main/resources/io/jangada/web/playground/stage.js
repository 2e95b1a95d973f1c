// The ring of servers and the messages between them.
/** @import { Frame, MessageView, ServerView } from './types.js' */
/** @import { Player } from './player.js' */
import { html, nothing, repeat, svg } from '../shared/html.js';
import { stateLabel, termClass } from './labels.js';

/** @typedef {{x: number, y: number}} Point */

const CENTRE = { x: 250, y: 240 };
const RING_RADIUS = 178;
const TIMER_RADIUS = 39;
const LANE_OFFSET = 9;
const LOSS_MARK_LENGTH = 8000;
const GLYPHS = { PRE_VOTE: 'P', VOTE: 'V', APPEND: 'A', HEARTBEAT: 'H', SNAPSHOT: 'S', CLIENT: 'C' };

/** @type {(select: () => void) => (event: KeyboardEvent) => void} */
const onActivation = (select) => (event) => {
  if (event.key !== 'Enter' && event.key !== ' ') return;
  event.preventDefault();
  select();
};

/**
 * @param {Player} player
 * @param {Frame} frame
 */
export function stage(player, frame) {
  const points = new Map(frame.servers.map((server, i) => {
    const angle = (2 * Math.PI * i) / frame.servers.length;
    const radius = frame.servers.length === 1 ? 0 : RING_RADIUS;
    return [server.name, { x: CENTRE.x + radius * Math.sin(angle), y: CENTRE.y - radius * Math.cos(angle) }];
  }));
  const pointOf = (/** @type {string} */ name) => points.get(name) ?? CENTRE;
  const links = frame.servers.flatMap((a, i) => frame.servers.slice(i + 1).map((b) => {
    const cut = frame.cutLinks.some(([one, other]) => one === a.name && other === b.name);
    const [from, to] = [pointOf(a.name), pointOf(b.name)];
    return svg`<line class=${cut ? 'link cut' : 'link'} x1=${from.x} y1=${from.y} x2=${to.x} y2=${to.y}></line>`;
  }));
  const lost = (player.timeline?.messages ?? [])
    .filter(({ lostAt }) => lostAt !== null && lostAt <= player.position && player.position < lostAt + LOSS_MARK_LENGTH)
    .map((message) => {
      const { x, y } = locate(message, message.lostAt ?? 0, pointOf);
      const opacity = 1 - (player.position - (message.lostAt ?? 0)) / LOSS_MARK_LENGTH;
      return svg`<path class="loss" d="M-6-6L6 6M6-6L-6 6" transform="translate(${x} ${y})" opacity=${opacity}></path>`;
    });
  return html`<svg class="stage" viewBox="0 0 500 490" role="group" aria-label="Servers and messages in flight">
    ${links}${lost}
    ${repeat(frame.servers, (server) => server.name, (server) => serverNode(player, frame, server, pointOf(server.name)))}
    ${repeat(player.messages, (message) => message.id, (message) => messageDot(player, message, pointOf))}
  </svg>`;
}

/**
 * Each direction of a link has its own lane, from the edge of one server to that of the other.
 * @param {MessageView} message
 * @param {number} position
 * @param {(name: string) => Point} pointOf
 */
function locate(message, position, pointOf) {
  const [from, to] = [pointOf(message.from), pointOf(message.to)];
  const angle = Math.atan2(to.y - from.y, to.x - from.x);
  const margin = TIMER_RADIUS + 11;
  const progress = (position - message.sentAt) / (message.arrivesAt - message.sentAt);
  const along = margin + progress * (Math.hypot(to.x - from.x, to.y - from.y) - 2 * margin);
  const [cos, sin] = [Math.cos(angle), Math.sin(angle)];
  return { x: from.x + along * cos - LANE_OFFSET * sin, y: from.y + along * sin + LANE_OFFSET * cos, degrees: (angle * 180) / Math.PI };
}

/**
 * @param {Player} player
 * @param {MessageView} message
 * @param {(name: string) => Point} pointOf
 */
function messageDot(player, message, pointOf) {
  const { x, y, degrees } = locate(message, player.position, pointOf);
  const { type, topic, direction, entries } = message.content;
  const select = () => player.selectMessage(message);
  const label = `${type} from ${message.from} to ${message.to}${direction === 'REFUSED' ? ', refused' : ''}`;
  const radius = topic === 'HEARTBEAT' ? 7.5 : 10;
  const glyph = direction === 'REFUSED' ? '✕' : GLYPHS[topic];
  const count = entries > 9 ? '+' : entries || '';
  return svg`<g class="message topic-${topic} ${direction}" transform="translate(${x} ${y})" role="button" tabindex="0" aria-label="${label} (${glyph}${count})"
      aria-pressed=${player.selectedMessage?.id === message.id} @pointerdown=${select} @click=${select} @keydown=${onActivation(select)}>
    <title>${label}</title>
    <circle class="halo" r="16"></circle>
    <path class="tip" d="M${radius - 2} -5.5L${radius + 6} 0L${radius - 2} 5.5Z" transform="rotate(${degrees})"></path>
    <circle class="dot" r=${radius}></circle>
    <text dy="0.36em">${glyph}${count ? svg`<tspan class="count">${count}</tspan>` : nothing}</text>
  </g>`;
}

/**
 * @param {Player} player
 * @param {Frame} frame
 * @param {ServerView} server
 * @param {Point} point
 */
function serverNode(player, frame, server, { x, y }) {
  const state = stateLabel(server, frame);
  const select = () => player.selectServer(server.name);
  // All rings have the same scale, so the shortest one expires first.
  const timeoutMax = player.file?.summary.electionTimeoutMaxMicros ?? player.session.electionTimeoutMaxMicros;
  const left = (server.electionAtMicros - (player.file ? frame.clockMicros : player.position)) / timeoutMax;
  const { voters } = server.configuration;
  const campaigning = server.role === 'CANDIDATE' || server.role === 'PRE_CANDIDATE';
  const pillWidth = state.length * 7.2 + 18;
  const term = server.term < 0 ? '?' : server.term;
  const side = y < CENTRE.y - 1 ? -1 : 1;
  return svg`<g class="server ${server.condition} ${server.role ?? ''} ${termClass(server.term)}" transform="translate(${x} ${y})" role="button" tabindex="0"
      aria-label="${server.name}, term ${term}, ${state}" aria-pressed=${!player.selectedMessage && player.selectedServer === server.name}
      @click=${select} @keydown=${onActivation(select)}>
    <circle class="halo" r="47"></circle>
    <circle class="track" r=${TIMER_RADIUS}></circle>
    ${server.electionAtMicros < 0 ? nothing : svg`<circle class="timer" r=${TIMER_RADIUS} pathLength="1" transform="rotate(-90)"
      stroke-dasharray="${Math.min(1, Math.max(0, left))} 1"></circle>`}
    <circle class="body" r="33"></circle>
    <text class=${server.name.length > 3 ? 'name long' : 'name'} y="-3">${server.name}</text>
    <text class="term" y="13">term ${term}</text>
    ${campaigning && server.condition === 'RUNNING' ? voters.map((voter, i) => svg`<circle class=${server.votes.includes(voter) ? 'vote granted' : 'vote'}
      r="2.4" cx=${(i - (voters.length - 1) / 2) * 6.6} cy="21"></circle>`) : nothing}
    <g class="pill" transform="translate(0 ${side * 50})">
      <rect x=${-pillWidth / 2} y="-10" width=${pillWidth} height="20" rx="10"></rect>
      <text dy="0.35em">${state}</text>
    </g>
  </g>`;
}

export const stageLegend = html`<ul class="legend" aria-label="Messages">
  ${Object.entries(GLYPHS).map(([topic, glyph]) => html`<li><span class="key topic-${topic}">${glyph}</span>${topic.toLowerCase().replace('_', '-')}</li>`)}
  <li><span class="key response"></span>response</li>
</ul>`;
