// Starts the page, and redraws it when the player changes.
import { html, render } from '../shared/html.js';
import { fetchSession } from './api.js';
import { keepingFocus } from './focus.js';
import { onShortcut } from './keyboard.js';
import { page } from './page.js';
import { Player } from './player.js';

/** A tab that was hidden does not catch up on the time that it missed. */
const ELAPSED_MILLIS_MAX = 100;

const root = /** @type {HTMLElement} */ (document.getElementById('app'));

/** @param {import('./types.js').Session} session */
async function start(session) {
  let animating = false;
  let lastTime = 0;
  const player = new Player(session, draw);

  function draw() {
    const scroller = root.querySelector('.log-scroll');
    const atEnd = !scroller || scroller.scrollLeft + scroller.clientWidth >= scroller.scrollWidth - 2;
    keepingFocus(root, () => render(page(player), root));
    // A long log follows its newest entry, unless the user has scrolled back.
    if (atEnd && player.frame?.servers.some(({ log }) => log.last > 13)) root.querySelector('.log-scroll')?.scrollTo({ left: 1e6 });
    if (player.playing && !animating) {
      animating = true;
      lastTime = performance.now();
      requestAnimationFrame(animate);
    }
  }

  /** @param {number} time */
  function animate(time) {
    player.advance(Math.min(ELAPSED_MILLIS_MAX, Math.max(0, time - lastTime)));
    lastTime = time;
    animating = player.playing;
    if (animating) requestAnimationFrame(animate);
  }

  addEventListener('keydown', (event) => onShortcut(player, event));
  addEventListener('hashchange', () => location.hash && player.openLink(location.hash));
  if (location.hash) await player.openLink(location.hash);
  else if (session.file) await player.openFile(session.file);
  else await player.start({});
}

fetchSession().then(start, () => render(html`<main><p class="notice danger" role="alert">The playground process does not respond. Start it again, and reload this page.</p></main>`, root));
