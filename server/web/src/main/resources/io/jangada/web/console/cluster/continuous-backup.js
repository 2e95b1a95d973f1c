// The state of the continuous backup, which only the uploading member knows.
import { html, nothing } from '../../shared/html.js';
import { userText } from '../ui/components.js';
import { formatDuration, formatInteger, formatTime } from '../ui/format.js';
import { leaderOf, memberName } from './health.js';
import { standbyOf } from './standby.js';

/** @typedef {import('../api/types.js').ClusterState} ClusterState */

const LAG_MILLIS_MAX = 10_000;

/** @param {number} millis negative if the members' clocks differ */
const duration = (millis) => formatDuration(Math.max(0, Math.round(millis / 1000)));

/**
 * Prefers the leader, because a former one may still be finishing its upload.
 * @param {ClusterState} state
 */
function uploaderOf(state) {
  return [leaderOf(state), ...state.members].find((member) => member?.report?.backup?.uploading);
}

/** @param {ClusterState} state */
const hasTarget = ({ members }) => members.some((member) => member.report?.backup);

/** @param {ClusterState} state */
export function backupNotice(state) {
  const uploader = uploaderOf(state);
  const backup = uploader?.report?.backup;
  const leader = leaderOf(state);
  const lagMillis = Number(backup?.lagMillis ?? 0);
  if (uploader && backup?.failing) {
    return html`<p class="notice danger" role="alert"><strong>The continuous backup is failing on ${userText(memberName(uploader), 40)}.</strong>
      ${backup.error ? userText(backup.error, 500) : 'The member\'s log and root\'s console give the cause.'}</p>`;
  }
  if (leader?.report && !leader.report.backup && hasTarget(state)) {
    return html`<p class="notice danger" role="alert"><strong>The continuous backup has stopped.</strong>
      The leader ${userText(memberName(leader), 40)} has no <code>--backup-to</code>. Give all members the same target.</p>`;
  }
  const unable = state.members.find((member) => member.report?.backup?.failing);
  if (unable) {
    return html`<p class="notice warning"><strong>${userText(memberName(unable), 40)} could not continue the backup.</strong>
      ${userText(unable.report?.backup?.error ?? 'The member\'s log and root\'s console give the cause.', 500)}</p>`;
  }
  if (lagMillis > LAG_MILLIS_MAX) {
    return html`<p class="notice warning"><strong>The continuous backup is ${duration(lagMillis)} behind.</strong> Newer changes cannot be restored yet.</p>`;
  }
  return nothing;
}

/**
 * @param {ClusterState} state
 * @returns {[string, string, string][]} the label, the value and the detail of the summary's tile, if a member has a target
 */
export function backupTile(state) {
  if (!hasTarget(state)) return [];
  const backup = uploaderOf(state)?.report?.backup;
  if (!backup) return [['Backup age', 'Unknown', 'no member is uploading']];
  if (backup.newestRevision === undefined) return [['Backup age', 'Unknown', backup.failing ? 'failing' : 'no restorable moment is known yet']];
  const lagMillis = Number(backup.lagMillis);
  return [['Backup age', lagMillis < 1000 ? 'under 1 s' : duration(lagMillis), `${backup.failing ? 'failing; ' : ''}up to revision ${formatInteger(backup.newestRevision)}`]];
}

/** @param {ClusterState} state */
export function backupSummary(state) {
  const uploader = uploaderOf(state);
  const backup = uploader?.report?.backup;
  if (!uploader || !backup) {
    if (hasTarget(state) && standbyOf(state)?.refusesReads && standbyOf(state)?.state !== 'fenced') return 'It begins when this standby has its first copy';
    if (hasTarget(state)) return 'Its age is unknown, because no member that responds is uploading';
    return html`${state.members.every((member) => member.report) ? 'Off' : 'Off on the members that respond'}; <code>--backup-to</code> turns it on`;
  }
  const { lagMillis, newestRevision, newestTimeMillis, lastFullTimeMillis, lastVerifiedTimeMillis, target } = backup;
  const lag = Number(lagMillis) < 1000 ? 'Under 1 s behind' : `${duration(Number(lagMillis))} behind`;
  // A new leader learns from the target what earlier ones have stored.
  const facts = newestRevision === undefined ? ['The newest restorable moment is not known yet'] : [
    lagMillis === '0' ? 'Up to date' : lag,
    `restores up to revision ${formatInteger(newestRevision)} of ${formatTime(Number(newestTimeMillis))}`,
  ];
  if (lastFullTimeMillis) facts.push(`last full backup ${duration(Number(state.timeMillis) - Number(lastFullTimeMillis))} ago`);
  if (lastVerifiedTimeMillis) facts.push(`verified ${duration(Number(state.timeMillis) - Number(lastVerifiedTimeMillis))} ago`);
  return html`${facts.join(' · ')} · ${userText(memberName(uploader), 40)} uploads${target ? html` to <span class="mono">${userText(target)}</span>` : nothing}`;
}
