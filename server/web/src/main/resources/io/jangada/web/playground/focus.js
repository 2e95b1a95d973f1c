// Keeps the keyboard's place when a redraw removes the focused element.

/**
 * Runs a redraw. If that removes the focused element, the section that held it gets the focus.
 * @param {HTMLElement} root
 * @param {() => void} redraw
 */
export function keepingFocus(root, redraw) {
  const focused = document.activeElement;
  const label = focused?.closest('section')?.ariaLabel;
  redraw();
  if (!focused || focused.isConnected) return;
  const place = [...root.querySelectorAll('section')].find((section) => section.ariaLabel === label) ?? root.querySelector('main');
  place?.setAttribute('tabindex', '-1');
  place?.focus({ preventScroll: true });
}
