// The elections, membership changes and snapshots that this member has seen.
import { html, repeat } from '../../shared/html.js';
import { userText } from '../ui/components.js';
import { formatInteger, formatTime } from '../ui/format.js';

/** @type {Record<string, {symbol: string, describe: (member: unknown, number: string) => unknown}>} by the names of Timeline.Kind */
const KINDS = {
  STARTED: { symbol: '●', describe: (member) => html`${member} started` },
  LEADER_ELECTED: { symbol: '★', describe: (member, term) => html`${member} leads in term ${term}` },
  LEADER_LOST: { symbol: '✕', describe: (member) => html`Lost ${member} as the leader` },
  LEARNER_ADDED: { symbol: '+', describe: (member) => html`${member} was added as a learner` },
  VOTER_ADDED: { symbol: '+', describe: (member) => html`${member} was added as a voter` },
  MEMBER_PROMOTED: { symbol: '↑', describe: (member) => html`${member} became a voter` },
  MEMBER_REMOVED: { symbol: '−', describe: (member) => html`${member} was removed` },
  ADDRESSES_CHANGED: { symbol: '↔', describe: () => 'The peer URLs of a member changed' },
  SNAPSHOT_TAKEN: { symbol: '■', describe: (member, revision) => html`${member} took a snapshot at revision ${revision}` },
  SNAPSHOT_EXPORTED: { symbol: '■', describe: (member, revision) => html`${member} took a snapshot for a follower at revision ${revision}` },
  SNAPSHOT_RESTORED: { symbol: '■', describe: (member, revision) => html`${member} restored a snapshot at revision ${revision}` },
};

/** @param {import('../api/types.js').TimelineEvent} event */
function entry(event) {
  const kind = KINDS[event.kind];
  const member = html`<strong>${userText(event.name || event.member, 60)}</strong>`;
  return html`<li>
    <time class="muted number">${formatTime(Number(event.timeMillis))}</time>
    <span class="marker" aria-hidden="true">${kind?.symbol}</span>
    <span>${kind?.describe(member, formatInteger(event.number)) ?? event.kind}</span>
  </li>`;
}

/** @param {import('../api/types.js').ClusterState} state */
export function timeline(state) {
  return html`<ol class="timeline" tabindex="0" aria-label="Events, the newest first">${repeat(state.timeline, (event) => event.sequence, entry)}</ol>`;
}
