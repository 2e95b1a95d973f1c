// The event log, newest first.
/** @import { Player } from './player.js' */
import { html } from '../shared/html.js';
import { formatTime } from './labels.js';

const SHOWN_MAX = 100;
const ICONS = { INFO: '·', SUCCESS: '✓', WARNING: '!', ACTION: '▸' };

/** @param {Player} player */
export function events(player) {
  const shown = (player.timeline?.events ?? []).filter((event) => event.at <= player.position).slice(-SHOWN_MAX).reverse();
  const step = player.file?.step;
  return html`<section class="card events" aria-labelledby="events-title">
    <div class="card-header"><h2 id="events-title">Events</h2></div>
    <ol tabindex="0" aria-label="Events, newest first">
      ${shown.map(({ at, tone, text }) => html`<li class=${tone}>
        <span class="when number">${step ? `step ${at / step + 1}` : formatTime(at)}</span><span class="icon" aria-hidden="true">${ICONS[tone]}</span><span class="user-text">${text}</span>
      </li>`)}
    </ol>
  </section>`;
}
