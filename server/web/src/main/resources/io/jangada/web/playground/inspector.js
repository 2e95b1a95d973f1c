// The details of the selected server or message, and the actions on it.
/** @import { Frame, MessageView, ServerView } from './types.js' */
/** @import { Player } from './player.js' */
import { html, nothing } from '../shared/html.js';
import { membership, serverSet, stateLabel } from './labels.js';

/** @type {(pairs: [string, string | number][]) => unknown} */
const facts = (pairs) => html`<dl class="facts">${pairs.map(([name, value]) => html`<div><dt>${name}</dt><dd class="user-text">${value}</dd></div>`)}</dl>`;

/**
 * @param {Player} player
 * @param {Frame} frame
 */
export function inspector(player, frame) {
  const server = frame.servers.find(({ name }) => name === player.selectedServer) ?? frame.servers[0];
  const message = player.selectedMessage;
  return html`<section class="card inspector" aria-label="Selection">
    ${message ? messageDetails(player, message) : server ? serverDetails(player, frame, server) : nothing}
  </section>`;
}

/**
 * @param {Player} player
 * @param {MessageView} message
 */
function messageDetails(player, message) {
  const inFlight = player.messages.some(({ id }) => id === message.id);
  return html`<div class="card-header">
      <h2>${message.content.type} <span class="muted">${message.from} → ${message.to}</span></h2>
      <span class="badge">${inFlight ? 'in flight' : 'not in flight'}</span>
    </div>
    <p class="muted">${message.content.meaning}</p>
    ${facts(message.content.fields.map(({ name, value }) => [name, value]))}
    <div class="toolbar">
      ${player.run ? html`<button class="small danger" aria-disabled=${!inFlight} @click=${() => inFlight && player.act('DROP', message.id)}>Drop message</button>` : nothing}
      <button class="small" @click=${() => player.selectNextMessage()}>Next message</button>
      <button class="small" @click=${() => player.selectServer(message.to)}>Show ${message.to}</button>
    </div>`;
}

/**
 * @param {Player} player
 * @param {Frame} frame
 * @param {ServerView} server
 */
function serverDetails(player, frame, server) {
  const { log, driver, configuration } = server;
  /** @type {[string, string | number][]} */
  const pairs = [['Term', server.term < 0 ? 'unknown' : server.term]];
  if (server.condition === 'REMOTE') {
    pairs.push(['Known to match', log.last]);
  } else {
    pairs.push(['Voted for', server.votedFor ?? 'none'], ['Leader', server.leader ?? 'unknown'], ['Last index', log.last], ['Synced', log.synced], ['Committed', log.commit]);
    pairs.push(driver ? ['Value of x', server.condition === 'RUNNING' ? driver.value : 'none'] : ['Applied', log.applied]);
    const left = server.electionAtMicros - (player.file ? frame.clockMicros : player.position);
    pairs.push(['Timeout in', server.electionAtMicros < 0 ? 'no timer' : `${Math.max(0, Math.round(left / 1000))} ms`]);
  }
  const notes = [
    server.votes.length > 0 && `votes: ${server.votes.join(' ')}`,
    driver?.syncing && 'unsynced writes',
    driver?.pendingReads && `reads waiting: ${driver.pendingReads}`,
    driver?.download && `snapshot: ${driver.download}`,
  ].filter(Boolean);
  const groups = [['Old voters', configuration.outgoing], ['Voters', configuration.voters], ['Learners', configuration.learners]];
  return html`<div class="card-header">
      <h2 class="user-text">${player.file?.summary.kind === 'recording' ? server.id : server.name} <span class="badge accent">${stateLabel(server, frame)}</span></h2>
      <span>${notes.map((note) => html`<span class="badge warning">${note}</span> `)}</span>
    </div>
    ${facts(pairs)}
    <p class="muted members">${groups.map(([title, names = []]) => (names.length > 0 ? `${title}: ${[...names].join(' ')}. ` : ''))}</p>
    ${player.run ? serverActions(player, frame, server) : nothing}`;
}

/**
 * A button that does not apply stays focusable, so that the keyboard does not lose its place when the server changes.
 * @param {Player} player
 * @param {Frame} frame
 * @param {ServerView} server
 */
function serverActions(player, frame, server) {
  const running = server.condition === 'RUNNING';
  const follows = running && server.role !== 'LEADER';
  const member = membership(server, frame);
  const isolated = frame.cutLinks.filter((link) => link.includes(server.name)).length === Math.max(1, frame.servers.length - 1);
  /** @type {(label: string, type: string, enabled: boolean, target?: number) => unknown} */
  const button = (label, type, enabled, target = Number(server.id)) =>
    html`<button class="small" aria-disabled=${!enabled} @click=${() => enabled && player.act(type, target)}>${label}</button>`;
  return html`<div class="actions">
    <span>Client</span>
    <div class="toolbar">${button('Write', 'WRITE', running)}${button('Read', 'READ', running)}</div>
    <span>Faults</span>
    <div class="toolbar">
      ${button('Stop', 'STOP', running)}${button('Cut power', 'POWER_OFF', server.condition !== 'POWERED_OFF')}${button('Restart', 'RESTART', true)}
      ${button(isolated ? 'Reconnect' : 'Isolate', isolated ? 'RECONNECT' : 'PARTITION', true, serverSet([server.id]))}
      ${button(server.driver?.slowDisk ? 'Fast disk' : 'Slow disk', 'TOGGLE_SLOW_DISK', true)}
    </div>
    <span>Raft</span>
    <div class="toolbar">
      ${button('Time out', 'TIME_OUT', follows && member !== 'learner')}${button('Snapshot', 'SNAPSHOT', running)}
      ${member === 'learner' ? button('Promote', 'PROMOTE', true) : button('Make leader', 'TRANSFER', follows && member === 'voter')}
      ${member === 'not a member' ? button('Add as learner', 'ADD_LEARNER', true) : button('Remove', 'REMOVE', true)}
    </div>
  </div>`;
}
