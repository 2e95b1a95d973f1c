// The bar that plays, steps and rewinds.
/** @import { Frame } from './types.js' */
/** @import { Player } from './player.js' */
import { html, live, repeat, svg } from '../shared/html.js';
import { formatTime } from './labels.js';
import { SLOWDOWNS } from './player.js';

const ICONS = { play: 'M4 2l10 6-10 6z', pause: 'M3 2h4v12H3zM9 2h4v12H9z', back: 'M2 2h2v12H2zM14 2L5 8l9 6z', forward: 'M12 2h2v12h-2zM2 2l9 6-9 6z' };

/** @type {(path: string) => unknown} */
const icon = (path) => html`<svg viewBox="0 0 16 16" aria-hidden="true"><path d=${path}></path></svg>`;

/** @type {(event: Event) => number} */
const valueOf = (event) => Number(/** @type {HTMLInputElement} */ (event.target).value);

/**
 * @param {Player} player
 * @param {Frame} frame
 */
export function transport(player, frame) {
  const { file, position, horizon } = player;
  const where = file ? `Step ${frame.at / file.step + 1} of ${horizon / file.step + 1}` : formatTime(position);
  const percent = (/** @type {number} */ at) => `${(100 * at) / Math.max(1, horizon)}%`;
  const elections = (player.source?.windows.elections() ?? []).filter((at) => at <= horizon);
  // Chromium rounds a slider's value to its step, so the unit has to be small, and yet large enough for the arrow keys.
  const unit = file?.step ?? 1000;
  return html`<section class="transport" aria-label="Playback">
    <div role="status">${repeat(player.status ? [player.status] : [], (text) => text, (text) => html`<p class="status">${text}</p>`)}</div>
    <div class="toolbar">
      <button aria-label="Step back" title="Step back (←)" @click=${() => player.step(-1)}>${icon(ICONS.back)}</button>
      <button class="primary" aria-label=${player.playing ? 'Pause' : 'Play'} title="Play or pause (Space)" @click=${() => player.togglePlaying()}>${icon(player.playing ? ICONS.pause : ICONS.play)}</button>
      <button aria-label="Step forward" title="Step forward (→)" @click=${() => player.step(1)}>${icon(ICONS.forward)}</button>
    </div>
    <div class="slider">
      <svg aria-hidden="true">
        ${elections.map((at) => svg`<circle cx=${percent(at)} cy="4" r="3"><title>A leader is elected</title></circle>`)}
        ${player.run?.actions.map(({ at }) => svg`<rect x=${percent(at)} width="2" height="8"><title>Your action</title></rect>`)}
      </svg>
      <input type="range" aria-label="Time" aria-valuetext=${where} min="0" max=${Math.ceil(horizon / unit)} .value=${live(String(Math.ceil(position / unit)))}
        @input=${(/** @type {Event} */ event) => player.seek(Math.min(horizon, valueOf(event) * unit))}>
    </div>
    <span class="clock number" data-position=${position}>${where}${file && frame.clockMicros > 0 ? html`<span class="elapsed"> · ${formatTime(frame.clockMicros)}</span>` : ''}</span>
    <label class="speed">Speed
      <select @change=${(/** @type {Event} */ event) => (player.slowdown = valueOf(event))}>
        ${SLOWDOWNS.map((slowdown) => html`<option value=${slowdown} ?selected=${slowdown === player.slowdown}>${file ? `${50 / slowdown} steps/s` : slowdown === 1 ? 'real time' : `1/${slowdown}`}</option>`)}
      </select>
    </label>
  </section>`;
}
