// The state of a cluster that follows another one, or has done so.
import { html, nothing } from '../../shared/html.js';
import { userText } from '../ui/components.js';
import { formatDuration, formatInteger } from '../ui/format.js';
import { standbyHealth, standbyReport } from './health.js';

/** @typedef {import('../api/types.js').ClusterState} ClusterState */
/** @typedef {import('../api/types.js').StandbyReport} StandbyReport */

const LAG_MILLIS_MAX = 30_000;

/**
 * Returns the report of a standby that is not yet promoted, or of a fenced cluster.
 * @param {ClusterState} state
 */
export function standbyOf(state) {
  const standby = standbyReport(state);
  return standby?.state === 'promoted' ? undefined : standby;
}

/** @param {StandbyReport} standby */
function revisionsBehind({ revision, sourceRevision }) {
  const difference = BigInt(sourceRevision) - BigInt(revision);
  return difference === 1n ? '1 revision' : `${formatInteger(difference > 0n ? difference : 0n)} revisions`;
}

/** @param {StandbyReport} standby */
function timeBehind({ lagMillis }) {
  return Number(lagMillis) < 1000 ? 'under 1 s' : formatDuration(Math.round(Number(lagMillis) / 1000));
}

/**
 * @param {ClusterState} state
 * @returns {[string, string, string][]} the label, the value and the detail of the summary's tile, if it has one
 */
export function standbyTile(state) {
  const standby = standbyOf(state);
  if (!standby || standby.state === 'fenced') return [];
  if (standby.refusesReads) return [['Standby lag', 'No copy', `waiting for ${timeBehind(standby)}`]];
  return [['Standby lag', timeBehind(standby), `${revisionsBehind(standby)} behind, as far as known`]];
}

/**
 * @param {StandbyReport} standby
 * @returns {[unknown, string]} what the cluster does, and what that means for its data
 */
function describe(standby) {
  const other = standby.source ? html`<span class="mono">${userText(standby.source)}</span>` : standby.state === 'fenced' ? 'its successor' : 'its source';
  const lag = standby.refusesReads ? 'It has no copy yet, and serves no reads.' : `It is ${revisionsBehind(standby)} and ${timeBehind(standby)} behind.`;
  switch (standby.state) {
    case 'stopped':
      return [html`This standby has stopped following ${other}.`, `It stays at revision ${formatInteger(standby.revision)}.`];
    case 'interrupted':
      return [html`This standby cannot follow ${other} at the moment.`, lag];
    case 'promoting':
      return ['This standby is being promoted.', 'It fences its source and takes the last changes, and completes no write until then.'];
    case 'promoted':
      return [html`This cluster was promoted from a standby of ${other}, and reports a problem.`, ''];
    case 'fenced':
      return [html`This cluster is fenced, because ${other} takes over.`, 'It serves no client. Point the clients there, and then stop this cluster or let it rejoin.'];
    default:
      return [html`This cluster is a standby, and is ${userText(standby.state, 40)} ${other}.`, `${lag} Only its source changes its data until it is promoted.`];
  }
}

/** @param {ClusterState} state */
export function standbyNotice(state) {
  const standby = standbyReport(state);
  const health = standby && standbyHealth(standby);
  if (!standby || !health) return nothing;
  const [headline, consequence] = describe(standby);
  const problem = standby.problem ? html`Problem: ${userText(standby.problem, 500)}` : standby.hasProblem ? 'The leader\'s log and root\'s console name the problem.' : nothing;
  const tone = health.tone !== 'good' ? health.tone : Number(standby.lagMillis) > LAG_MILLIS_MAX ? 'warning' : 'accent';
  return html`<p class="notice ${tone}" role=${tone === 'danger' ? 'alert' : nothing}><strong>${headline}</strong> ${consequence} ${problem}</p>`;
}
