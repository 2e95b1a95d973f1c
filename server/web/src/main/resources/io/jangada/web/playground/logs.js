// The table of all logs.
/** @import { Frame, Progress, ServerView } from './types.js' */
import { html, nothing } from '../shared/html.js';
import { newestLeader, termClass } from './labels.js';

const COLUMNS_MIN = 13;
const COLUMNS_MAX = 49;

/** @param {Frame} frame */
export function logs(frame) {
  const leader = newestLeader(frame);
  const last = Math.max(COLUMNS_MIN, ...frame.servers.map((server) => server.log.last + 1));
  const count = Math.min(last, COLUMNS_MAX);
  const indexes = Array.from({ length: count }, (_, i) => last - count + 1 + i);
  return html`<section class="card logs" aria-labelledby="logs-title">
    <div class="card-header">
      <h2 id="logs-title">Logs</h2>
      <ul class="legend">
        <li><span class="entry committed term-1"></span>committed</li>
        <li><span class="entry term-1"></span>not known to be committed</li>
        <li><span class="entry unsynced term-1"></span>unsynced</li>
        <li><span class="marker">●</span>match</li>
        <li><span class="marker">▲</span>next</li>
      </ul>
    </div>
    <div class="log-scroll" tabindex="0" role="group" aria-label="Log entries by index">
      <table>
        <thead><tr><th scope="col">Index</th>${indexes.map((index) => html`<th scope="col">${index}</th>`)}</tr></thead>
        <tbody>${frame.servers.map((server) => row(server, leader?.peers.find((peer) => peer.name === server.name), indexes))}</tbody>
      </table>
    </div>
  </section>`;
}

/**
 * @param {ServerView} server
 * @param {Progress | undefined} progress
 * @param {number[]} indexes
 */
function row(server, progress, indexes) {
  const { log } = server;
  const covered = indexes.filter((index) => index <= log.compacted).length;
  const behind = log.last > 0 && log.last < (indexes[0] ?? 1) ? `ends at ${log.last}` : '';
  const note = progress ? `match ${progress.match} next ${progress.next}` : behind || (server.role === 'LEADER' ? 'leader' : '');
  return html`<tr class=${server.condition} data-server=${server.name}>
    <th scope="row"><b>${server.name}</b> <small>${note}</small></th>
    ${covered === 0 ? nothing : html`<td colspan=${covered}><span class="entry snapshot" title="Snapshot up to entry ${log.compacted}">${covered > 2 ? `snapshot up to ${log.compacted}` : 'snap'}</span>
      ${markers(progress, (index) => index > 0 && index <= log.compacted)}</td>`}
    ${indexes.slice(covered).map((index) => html`<td>${entry(server, index)}${markers(progress, (marked) => marked === index)}</td>`)}
  </tr>`;
}

/**
 * @param {ServerView} server
 * @param {number} index
 */
function entry({ log }, index) {
  const found = index > log.last ? undefined : log.entries[log.entries.length - 1 - (log.last - index)];
  if (!found) return html`<span class="entry empty"></span>`;
  const states = [...(index <= log.commit ? ['committed'] : []), ...(index > log.synced ? ['unsynced'] : [])];
  const label = [`Entry ${index}`, `term ${found.term}`, found.label, ...states].filter(Boolean).join(', ');
  return html`<span class="entry ${termClass(found.term)} ${states.join(' ')}" role="img" aria-label=${label} title=${label}><b>${found.term}</b><small>${found.label}</small></span>`;
}

/**
 * @param {Progress | undefined} progress
 * @param {(index: number) => boolean} isHere
 */
function markers(progress, isHere) {
  return html`<span class="marker" aria-hidden="true">${progress && isHere(progress.match) ? '●' : ''}${progress && isHere(progress.next) ? '▲' : ''}</span>`;
}
