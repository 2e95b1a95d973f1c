// The keyboard shortcuts.
/** @import { Player } from './player.js' */
import { membership } from './labels.js';

/**
 * @param {Player} player
 * @param {KeyboardEvent} event
 */
export function onShortcut(player, event) {
  const target = /** @type {Element} */ (event.target);
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || target.closest('dialog, select')) return;
  if (event.key === ' ' && target.closest('button')) return;
  if (event.key.startsWith('Arrow') && target.closest('input, .log-scroll')) return;
  const servers = player.frame?.servers ?? [];
  const server = servers.find(({ name }) => name === player.selectedServer);
  const actOnServer = (/** @type {string} */ type) => server && player.act(type, Number(server.id));
  /** @type {Record<string, () => unknown>} */
  const commands = {
    ' ': () => player.togglePlaying(),
    arrowleft: () => player.step(-1),
    arrowright: () => player.step(1),
    m: () => player.selectNextMessage(),
    d: () => player.selectedMessage && player.act('DROP', player.selectedMessage.id),
    w: () => actOnServer('WRITE'),
    r: () => actOnServer('READ'),
    s: () => actOnServer(server?.condition === 'RUNNING' ? 'STOP' : 'RESTART'),
    t: () => server && player.frame && membership(server, player.frame) !== 'learner' && actOnServer('TIME_OUT'),
    u: () => player.undo(),
    ...Object.fromEntries(servers.map(({ name }, i) => [i + 1, () => player.selectServer(name)])),
  };
  const command = commands[event.key.toLowerCase()];
  if (!command) return;
  event.preventDefault();
  command();
}
