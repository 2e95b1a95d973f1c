// Starts the playground, and fails any test whose page reports an error or asks another host for anything.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import AxeBuilder from '@axe-core/playwright';
import { test as base, expect } from '@playwright/test';

export const LAUNCHER = fileURLToPath(new URL('../../../../jangada', import.meta.url));
// These JVMs end before C2 would pay off.
const ENVIRONMENT = { JANGADA_JAVA_OPTS: '-XX:TieredStopAtLevel=1', ...process.env };

/** Runs a command until its output matches, and returns the match and a function that stops it. */
export async function launch(args, ready) {
  const child = spawn(LAUNCHER, args, { env: ENVIRONMENT, stdio: ['ignore', 'pipe', 'pipe'] });
  const exited = once(child, 'exit');
  let output = '';
  const match = await new Promise((resolve, reject) => {
    const onData = (data) => {
      output += data;
      if (ready.test(output)) resolve(output.match(ready));
    };
    child.stdout.on('data', onData);
    child.stderr.on('data', onData);
    child.on('close', () => reject(new Error(`jangada ${args.join(' ')} ended:\n${output}`)));
  });
  return { match, stop: () => (child.kill(), exited) };
}

export async function startPlayground(port, ...args) {
  const { match, stop } = await launch(['playground', '--port', String(port), ...args], /(http:\S+:(\d+)\/)\n/);
  return { url: match[1], port: match[2], stop };
}

export const test = base.extend({
  playground: [
    // eslint-disable-next-line no-empty-pattern
    async ({}, use) => {
      const playground = await startPlayground(0);
      await use(playground);
      await playground.stop();
    },
    { scope: 'worker' },
  ],
  page: async ({ page }, use) => {
    const problems = [];
    page.on('pageerror', (error) => problems.push(error.message));
    page.on('console', (message) => message.type() === 'error' && !message.text().startsWith('Failed to load resource') && problems.push(message.text()));
    page.on('request', (request) => request.url().startsWith('http://127.0.0.1:') || problems.push(request.url()));
    await page.setViewportSize({ width: 1440, height: 900 });
    await use(page);
    expect(problems).toEqual([]);
  },
});

export const button = (page, name) => page.getByRole('button', { name, exact: true });
export const idle = (page) => expect(page.locator('main')).toHaveAttribute('aria-busy', 'false');

/** Checks the page with axe, and that it is no wider than the window. */
export async function expectAccessible(page) {
  const { violations } = await new AxeBuilder({ page }).setLegacyMode().analyze();
  expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html} ${nodes[0].failureSummary}`)).toEqual([]);
  expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBeLessThanOrEqual(0);
}
