// The layout of the page, its header and its notices.
/** @import { Frame } from './types.js' */
/** @import { Player } from './player.js' */
import { html, live, nothing } from '../shared/html.js';
import { showHelp, showNewRun, showPartition, showVoters } from './dialogs.js';
import { events } from './events.js';
import { guide } from './guide.js';
import { inspector } from './inspector.js';
import { serverSet } from './labels.js';
import { logs } from './logs.js';
import { safety } from './safety.js';
import { stage, stageLegend } from './stage.js';
import { transport } from './transport.js';

/** @param {Player} player */
export function page(player) {
  const frame = player.frame;
  return html`${header(player)}
    <main aria-busy=${player.pending > 0}>
      ${notices(player, frame)}
      ${frame ? html`${guide(player, frame)}
        <div class="board">${clusterCard(player, frame)}${inspector(player, frame)}${logs(frame)}${events(player)}</div>
        ${safety(frame)}${transport(player, frame)}` : nothing}
    </main>`;
}

/** @param {Player} player */
function header(player) {
  const chooseScene = (/** @type {Event} */ event) => player.start({ scene: /** @type {HTMLSelectElement} */ (event.target).value });
  const chooseFile = async (/** @type {Event} */ event) => {
    const input = /** @type {HTMLInputElement} */ (event.target);
    if (input.files?.[0]) await player.openFile(input.files[0]);
    input.value = '';
  };
  return html`<header class="app-bar">
    <h1 class="brand"><img src="/static/shared/logo.svg" alt="">Jangada <span class="muted">Raft playground</span></h1>
    <label class="scenes">Scene
      <select @change=${chooseScene}>
        ${player.file ? html`<option disabled .selected=${live(true)}>Opened file</option>` : nothing}
        ${[{ id: '', title: 'Free play' }, ...player.session.scenes].map(({ id, title }) => html`<option value=${id} .selected=${live(id === player.run?.scene)}>${title}</option>`)}
      </select>
    </label>
    <div class="toolbar">
      <button @click=${() => showNewRun(player)}>New run…</button>
      <button @click=${() => document.getElementById('file')?.click()}>Open file…</button>
      <input id="file" type="file" hidden @change=${chooseFile}>
      <button ?disabled=${!player.run} @click=${() => copyLink(player)}>Copy link</button>
      <button @click=${showHelp}>Help</button>
    </div>
  </header>`;
}

/** @param {Player} player */
async function copyLink(player) {
  player.pause();
  try {
    await navigator.clipboard.writeText(location.href);
    player.status = 'The link to this moment of the run is copied.';
  } catch {
    player.status = 'The address bar has the link to this moment of the run.';
  }
  player.onChange();
}

/**
 * @param {Player} player
 * @param {Frame | undefined} frame
 */
function notices(player, frame) {
  const dismiss = () => {
    player.error = '';
    player.onChange();
  };
  return html`
    ${player.disconnected ? html`<p class="notice warning" role="alert">The playground process does not respond. Start it again with
      <code>jangada playground</code> on the same port, and carry on: the run is kept in this page.</p>` : nothing}
    ${player.error ? html`<p class="notice danger user-text" role="alert">${player.error} <button class="small" @click=${dismiss}>Dismiss</button></p>` : nothing}
    ${frame?.violation ? html`<p class="notice danger user-text" role="alert"><b>Invariant ${frame.violation.invariant} is violated:</b> ${frame.violation.sentence}.</p>` : nothing}`;
}

/**
 * @param {Player} player
 * @param {Frame} frame
 */
function clusterCard(player, frame) {
  const everyone = serverSet(frame.servers.map(({ id }) => id));
  // A disabled button would drop the focus that it has just been pressed with.
  /** @type {(label: string, enabled: boolean, run: () => void, classes?: string) => unknown} */
  const button = (label, enabled, run, classes = 'small') => html`<button class=${classes} aria-disabled=${!enabled} @click=${() => enabled && run()}>${label}</button>`;
  return html`<section class="card cluster" aria-label="Cluster">
    ${player.run ? html`<div class="toolbar">
      <button class="small" @click=${() => showPartition(player, frame)}>Partition…</button>
      ${button('Heal', frame.cutLinks.length > 0, () => player.act('RECONNECT', everyone))}
      ${button('Add server', frame.servers.length < player.session.limits.servers, () => player.act('ADD_LEARNER', 0))}
      <button class="small" @click=${() => showVoters(player, frame)}>Voters…</button>
      ${button('Undo', player.run.actions.length > 0, () => player.undo(), 'small undo')}
    </div>` : nothing}
    ${stage(player, frame)}${stageLegend}
  </section>`;
}
