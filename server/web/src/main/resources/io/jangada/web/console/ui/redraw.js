// The page is a function of its state. Code that changes the state calls redraw().
let draw = () => {};
let scheduled = false;

/** @param {() => void} drawPage */
export function setRenderer(drawPage) {
  draw = drawPage;
}

/** Draws the page once the running code has finished, however often it is called until then. */
export function redraw() {
  if (scheduled) return;
  scheduled = true;
  queueMicrotask(() => {
    scheduled = false;
    draw();
  });
}

/**
 * Draws the page, and then moves the keyboard focus.
 * @param {string} id the element's ID
 */
export function redrawAndFocus(id) {
  redraw();
  queueMicrotask(() => document.getElementById(id)?.focus());
}
