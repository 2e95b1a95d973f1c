// The card above the cluster: a scene's narration, or the current step of a file.
/** @import { Frame, OpenFile, Scene } from './types.js' */
/** @import { Player } from './player.js' */
import { html, nothing } from '../shared/html.js';

/**
 * @param {Player} player
 * @param {Frame} frame
 */
export function guide(player, frame) {
  if (player.file) return fileGuide(player, player.file, frame);
  return player.scene ? sceneGuide(player, player.scene) : nothing;
}

/**
 * @param {Player} player
 * @param {Scene} scene
 */
function sceneGuide(player, { id, title, steps }) {
  if (player.run?.actions.length) {
    return html`<section class="card guide" aria-label="Guide">
      <div><p class="eyebrow">${title}</p><h2>You have taken over</h2><p>The script has ended, and timeouts are random from your first action on.</p></div>
      <div class="toolbar"><button @click=${() => player.start({ scene: id })}>Restart the scene</button></div>
    </section>`;
  }
  const index = steps.findLastIndex((step) => step.at <= player.position);
  const [previous, current, next] = [steps[index - 1], steps[index], steps[index + 1]];
  const underWay = player.stopAt !== null;
  const back = current && player.position > current.at ? current : previous;
  const forward = () => {
    if (!next) player.play();
    else if (underWay) player.seek(next.at);
    else player.play(next.at);
  };
  return html`<section class="card guide" aria-label="Guide">
    <div aria-live="polite">
      <p class="eyebrow">${title}${current ? ` · step ${index + 1} of ${steps.length}` : ''}</p>
      <h2>${current?.title ?? 'Before the first step'}</h2>
      <p>${current?.text ?? 'The script is setting up the scene. Next plays on to step 1.'}</p>
    </div>
    <div class="toolbar">
      <button aria-disabled=${!back} @click=${() => back && player.seek(back.at)}>Back</button>
      <button class="primary" @click=${forward}>${next ? (underWay ? 'Skip ahead' : 'Next') : 'Play on'}</button>
    </div>
  </section>`;
}

/**
 * @param {Player} player
 * @param {OpenFile} file
 * @param {Frame} frame
 */
function fileGuide(player, { summary }, frame) {
  const failure = summary.kind === 'failure';
  return html`<section class="card guide file" aria-label="Guide">
    <div class="user-text">
      <p class="eyebrow">${failure ? 'Simulator failure' : 'Flight recording'}</p>
      <h2>${summary.title}</h2>
      ${summary.notes.map((note) => html`<p>${note}</p>`)}
    </div>
    <div class="step user-text" role="group" aria-label="Current step" tabindex="0">
      <p><b>${frame.step?.server}</b> · ${frame.step?.input}</p>
      ${frame.step?.outputs.map((output) => html`<p class="mono">→ ${output}</p>`)}
    </div>
    <div class="toolbar"><button class="primary" @click=${() => player.seek(summary.end)}>${failure ? 'Go to the violation' : 'Go to the end'}</button></div>
  </section>`;
}
