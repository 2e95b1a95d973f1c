// The dialogs: a new run, a partition, the voters, and the keyboard shortcuts.
/** @import { Frame, ServerView } from './types.js' */
/** @import { Player } from './player.js' */
import { html, nothing, render } from '../shared/html.js';
import { membership, serverSet } from './labels.js';

/**
 * @param {string} title
 * @param {unknown} body
 * @param {{label: string, submit: (form: FormData) => void}} [confirm]
 */
function show(title, body, confirm) {
  const dialog = document.createElement('dialog');
  dialog.setAttribute('aria-label', title);
  dialog.addEventListener('close', () => dialog.remove());
  const onSubmit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    confirm?.submit(new FormData(/** @type {HTMLFormElement} */ (event.target)));
    dialog.close();
  };
  render(html`<form @submit=${onSubmit}>
    <h2>${title}</h2>
    ${body}
    <div class="toolbar">
      <button type="button" @click=${() => dialog.close()}>${confirm ? 'Cancel' : 'Close'}</button>
      ${confirm ? html`<button class="primary">${confirm.label}</button>` : nothing}
    </div>
  </form>`, dialog);
  document.body.append(dialog);
  dialog.showModal();
}

/** @param {Player} player */
export function showNewRun(player) {
  /** @type {[string, string, number, number, number][]} */
  const fields = [
    ['servers', 'Servers', 5, 1, 7],
    ['seed', 'Seed', Math.floor(Math.random() * 100_000), 0, 999_999_999],
    ['diskMillis', 'Time to sync a write (ms)', 8, 1, 40],
    ['lossPercent', 'Messages lost (%)', 0, 0, 50],
  ];
  show('New run', fields.map(([name, label, value, min, max]) => html`<label class="field">${label}<input type="number" required name=${name} value=${value} min=${min} max=${max}></label>`), {
    label: 'Start',
    submit: (form) => player.start(Object.fromEntries(fields.map(([name]) => [name, Number(form.get(name))]))),
  });
}

/** @type {(servers: ServerView[], isChecked: (server: ServerView) => boolean) => unknown} */
const checkboxes = (servers, isChecked) => html`<div class="choices">
  ${servers.map((server) => html`<label><input type="checkbox" name="server" value=${server.id} ?checked=${isChecked(server)}> ${server.name}</label>`)}
</div>`;

/** @type {(form: FormData) => number} */
const checkedServers = (form) => serverSet(form.getAll('server').map(String));

/**
 * @param {Player} player
 * @param {Frame} frame
 */
export function showPartition(player, frame) {
  show('Partition the network', html`<p>This cuts every link between the chosen servers and the others. Links that are already cut stay cut.</p>${checkboxes(frame.servers, () => false)}`, {
    label: 'Partition',
    submit: (form) => player.act('PARTITION', checkedServers(form)),
  });
}

/**
 * @param {Player} player
 * @param {Frame} frame
 */
export function showVoters(player, frame) {
  const members = frame.servers.filter((server) => membership(server, frame) !== 'not a member');
  show('Change the voters', html`<p>The other members become learners. A change of more than one voter goes through a joint configuration.</p>
    ${checkboxes(members, (server) => membership(server, frame) === 'voter')}`, {
    label: 'Change',
    submit: (form) => player.act('SET_VOTERS', checkedServers(form)),
  });
}

const SHORTCUTS = [
  ['Space', 'Play or pause'],
  ['← →', 'Step back or forward'],
  ['1 to 9', 'Select a server'],
  ['M', 'Select the next message'],
  ['D', 'Drop the selected message'],
  ['W, R', 'Write or read at the selected server'],
  ['S', 'Stop or restart the selected server'],
  ['T', 'Time out the selected server'],
  ['U', 'Undo the latest action'],
];

export function showHelp() {
  show('How it works', html`<p>Each server runs Jangada's Raft core in the playground process. Select a server or a message to inspect it and act on it.
      The ring around a server is its election timer. If you rewind and then act, the run forks and its old future is dropped.</p>
    <dl class="shortcuts">${SHORTCUTS.map(([keys, effect]) => html`<dt><kbd>${keys}</kbd></dt><dd>${effect}</dd>`)}</dl>`);
}
