// The page fixture of all console tests, and their common steps.
import AxeBuilder from '@axe-core/playwright';
import { test as base, expect } from '@playwright/test';

export { expect };

export const SCRIPT_TAG = '<script>alert(1)</script>';

/** Collects what must never happen: an uncaught error, an alert, a violation of the policy, a request to another origin. */
export async function watchForProblems(page) {
  const problems = [];
  page.on('pageerror', (error) => problems.push(`page error: ${error.stack}`));
  page.on('dialog', (dialog) => {
    if (dialog.type() !== 'beforeunload') problems.push(`dialog: ${dialog.message()}`);
    dialog.accept();
  });
  page.on('request', (request) => {
    if (!request.isNavigationRequest() && new URL(request.url()).origin !== new URL(page.url()).origin) problems.push(`request: ${request.url()}`);
  });
  await page.exposeFunction('reportViolation', (text) => problems.push(`policy violation: ${text}`));
  await page.addInitScript(() => addEventListener('securitypolicyviolation', (event) => window.reportViolation(`${event.violatedDirective} ${event.sample}`)));
  return problems;
}

export const test = base.extend({
  page: async ({ page }, use) => {
    const problems = await watchForProblems(page);
    await use(page);
    await page.unrouteAll({ behavior: 'ignoreErrors' });
    expect(problems).toEqual([]);
  },
});

export const region = (page, name) => page.getByRole('region', { name, exact: true });
export const button = (scope, name) => scope.getByRole('button', { name, exact: true });
export const memberRow = (page, name) => page.getByRole('row').filter({ has: page.getByRole('rowheader').getByText(name, { exact: true }) });

export const tile = (page, label) => page.locator('.summary > div').filter({ has: page.getByText(label, { exact: true }) });

/** Changes the member's responses to the page's polls, for the states that take long to bring about. */
export function editState(page, edit) {
  return page.route('**/api/state', async (route) => {
    const state = await (await route.fetch()).json();
    edit(state);
    await route.fulfill({ json: state });
  });
}

/** At 1,280 pixels, each button has to lie within its card and within what scrolls. */
export async function expectNoButtonCutOff(page) {
  await page.setViewportSize({ width: 1280, height: 900 });
  expect(await page.getByRole('button').evaluateAll((buttons) => buttons
    .filter((each) => each.getBoundingClientRect().right > each.closest('.scroll, .card, body').getBoundingClientRect().right + 1)
    .map((each) => each.ariaLabel ?? each.textContent))).toEqual([]);
}

export function open(page, member, view = 'cluster', parameters = {}) {
  return page.goto(`${member.url}/console#/${view}?${new URLSearchParams(parameters)}`);
}

/** Confirms the open dialog, and waits until the action has succeeded. */
export async function confirm(page, label) {
  await button(page.getByRole('dialog'), label).click();
  await expect(page.getByRole('dialog')).toBeHidden();
}

export async function signIn(page, user, password) {
  await page.getByLabel('User').fill(user);
  await page.getByLabel('Password').fill(password);
  await button(page, 'Sign in').click();
}

/** Runs axe on the page, light and wide, then dark and narrow. Nothing may be wider than the window. */
export async function expectAccessible(page) {
  for (const [colorScheme, width] of [['dark', 390], ['light', 1440]]) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 900 });
    const { violations } = await new AxeBuilder({ page }).setLegacyMode().options({ preload: false }).analyze();
    expect(violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html}`))).toEqual([]);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(width);
  }
}
