// The state of a cluster that follows another one.
import { html, nothing } from '../../shared/html.js';
import { userText } from '../ui/components.js';
import { formatDuration, formatInteger } from '../ui/format.js';
import { leaderOf } from './health.js';

/** @typedef {import('../api/types.js').ClusterState} ClusterState */

const LAG_MILLIS_MAX = 30_000;

/**
 * Returns the report of a standby that is not yet promoted. Prefers the leader's, because only the leader talks to the source.
 * @param {ClusterState} state
 */
export function standbyOf(state) {
  const standby = [leaderOf(state), ...state.members].find((member) => member?.report?.standby)?.report?.standby;
  return standby?.state === 'promoted' ? undefined : standby;
}

/** @param {import('../api/types.js').StandbyReport} standby */
function describeLag({ revision, sourceRevision, lagMillis }) {
  const difference = BigInt(sourceRevision) - BigInt(revision);
  const revisions = difference === 1n ? '1 revision' : `${formatInteger(difference > 0n ? difference : 0n)} revisions`;
  const millis = Number(lagMillis);
  return `${revisions} and ${millis < 1000 ? 'under 1 s' : formatDuration(Math.round(millis / 1000))} behind`;
}

/** @param {ClusterState} state */
export function standbyNotice(state) {
  const standby = standbyOf(state);
  if (!standby) return nothing;
  const source = standby.source ? html`<span class="mono">${userText(standby.source)}</span>` : 'its source';
  const cause = standby.problem ? userText(standby.problem, 500) : 'The leader\'s log and root\'s console give the cause.';
  const lag = describeLag(standby);
  if (standby.state === 'stopped') {
    return html`<p class="notice danger" role="alert"><strong>This standby has stopped following ${source}.</strong>
      It stays at revision ${formatInteger(standby.revision)}. ${cause}</p>`;
  }
  if (standby.state === 'interrupted') {
    return html`<p class="notice warning"><strong>This standby cannot follow ${source} at the moment.</strong> It is ${lag}. ${cause}</p>`;
  }
  const tone = Number(standby.lagMillis) > LAG_MILLIS_MAX ? 'warning' : 'accent';
  return html`<p class="notice ${tone}"><strong>This cluster is a standby, and is ${standby.state === 'copying' ? 'copying' : 'following'} ${source}.</strong>
    It is ${lag}, and refuses writes until it is promoted.</p>`;
}
