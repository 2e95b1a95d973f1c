// Takes a screenshot of every view, light and dark, wide and narrow, into server/web/target/screenshots/playground.
// Build first, then run in web/: node e2e/playground/screenshots.js
import { join } from 'node:path';
import { chromium, expect } from '@playwright/test';
import config from '../../playwright.config.js';
import { Cluster } from '../console/cluster.js';
import { button, idle, launch, startPlayground } from './fixtures.js';

const cluster = new Cluster();
const playground = await startPlayground(0);
const browser = await chromium.launch(config.use.launchOptions);
const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });

async function capture(name) {
  await idle(page);
  for (const [width, colorScheme] of [[390, 'dark'], [390, 'light'], [1440, 'dark'], [1440, 'light']]) {
    await page.setViewportSize({ width, height: 900 });
    await page.emulateMedia({ colorScheme });
    // The playback bar sticks to the window's lower edge, so the window has to be as high as the page.
    await page.setViewportSize({ width, height: await page.evaluate(() => document.documentElement.scrollHeight) });
    await page.screenshot({ path: `target/screenshots/playground/${name}-${width}-${colorScheme}.png` });
  }
}

async function openScene(scene) {
  await page.getByRole('combobox', { name: 'Scene' }).selectOption(scene);
  await idle(page);
}

try {
  await page.goto(playground.url);
  await page.getByLabel('Speed').selectOption('4');
  await page.getByRole('img', { name: /^Entry 1,.*committed/ }).first().waitFor();
  await button(page, 'Write').click();
  await expect(page.getByRole('list', { name: 'Events' })).toContainText('x=1 is written');
  await button(page, 'Pause').click();
  await capture('free-play');

  await openScene('figure-7');
  await capture('scene');

  await openScene('no-op');
  await page.getByRole('button', { name: /^AppendEntries from S1 to S3 \(/ }).click();
  await capture('message');

  await button(page, 'Partition…').click();
  await capture('dialog');
  await button(page, 'Cancel').click();

  const sim = await launch(['sim', '--mutant', 'W21', '--seed', '1', '--failure-file', join(cluster.directory, 'failure.json')], /\.\/jangada playground (.+)\n/);
  await sim.stop();
  await page.locator('#file').setInputFiles(sim.match[1]);
  await button(page, 'Go to the violation').click();
  await capture('failure');

  const [member] = await cluster.start(['n1', 'n2', 'n3']);
  for (const key of ['a', 'b', 'c']) await member.put(key, 'hello');
  await member.kill('SIGTERM');
  await page.locator('#file').setInputFiles(join(member.dataDirectory, 'member/blackbox'));
  await button(page, 'Go to the end').click();
  await capture('recording');
} finally {
  await browser.close();
  await playground.stop();
  await cluster.stop();
}
