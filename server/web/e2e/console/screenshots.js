// Takes a screenshot of every view, light and dark, wide and narrow, into server/web/target/screenshots, and renews docs/operate/console.png.
// Build first, then run in web/: node e2e/console/screenshots.js
import { setTimeout } from 'node:timers/promises';
import { chromium, expect } from '@playwright/test';
import config from '../../playwright.config.js';
import { base64, Cluster } from './cluster.js';
import { button, memberRow, open, region, signIn } from './fixtures.js';

/** The charts show this much time. */
const LOAD_SECONDS = 30;

const cluster = new Cluster();
const browser = await chromium.launch(config.use.launchOptions);
const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });

async function capture(name) {
  for (const [width, colorScheme] of [[390, 'dark'], [390, 'light'], [1440, 'dark'], [1440, 'light']]) {
    await page.setViewportSize({ width, height: 900 });
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: `target/screenshots/${name}-${width}-${colorScheme}.png`, fullPage: true });
  }
}

async function generateLoad(member, signal) {
  for (let i = 0; !signal.aborted; i++) {
    const writes = Math.round(5 + 3 * Math.sin(i / 20));
    await Promise.all(Array.from({ length: writes }, (_, n) => member.put(`metrics/host-${n}/${i}`, 'x'.repeat(2000))));
    await Promise.all([member.get('app/config'), member.get('app/motd')]);
    await setTimeout(50);
  }
}

try {
  const members = await cluster.start(['n1', 'n2', 'n3'], [`--quota-backend-bytes=${64 << 20}`]);
  const first = await cluster.leader();
  const member = members.find((other) => other !== first);
  await first.call('maintenance/transfer-leadership', { targetID: (await member.call('maintenance/status')).header.member_id });
  for (const replicas of [1, 2, 3]) await member.put('app/config', JSON.stringify({ replicas, image: 'shop:4.2', features: ['search', 'cart'] }));
  for (const key of ['app/motd', 'app/flags/beta', 'app/schema-version', 'app/routes/checkout']) await member.put(key, 'hello');
  for (const TTL of [600, 900, 3600]) await member.put(`app/workers/${TTL}`, 'alive', (await member.call('lease/grant', { TTL })).ID);

  const stopLoad = new AbortController();
  const load = generateLoad(member, stopLoad.signal);
  await open(page, member);
  await setTimeout(LOAD_SECONDS * 1000);
  await page.screenshot({ path: '../../docs/operate/console.png', fullPage: true });
  stopLoad.abort();
  await load;
  await capture('cluster');

  await open(page, member, 'keys', { prefix: 'app/', key: 'app/config' });
  await expect(region(page, 'Live changes')).toContainText('Watching');
  await member.put('app/motd', 'Welcome back');
  await member.call('kv/deleterange', { key: base64('app/flags/beta') });
  await page.getByText('Welcome back').waitFor();
  await capture('keys');
  await button(page, 'Edit').click();
  await member.put('app/config', '{"replicas":5}');
  await button(page, 'Save').click();
  await page.getByText('Not saved.').waitFor();
  await capture('conflict');

  await open(page, member, 'leases');
  await region(page, 'Lease list').getByRole('link').first().click();
  await region(page, 'Lease').getByRole('link').waitFor();
  await capture('leases');

  await open(page, member);
  await button(page, `Remove: ${first.name}`).click();
  await capture('dialog');
  await button(page, 'Cancel').click();
  await member.enableAuth();
  await open(page, member, 'keys');
  await page.getByLabel('Password').waitFor();
  await capture('login');
  await signIn(page, 'root', 'secret');
  await button(page, 'Sign out').waitFor();

  await Promise.all(members.filter((other) => other !== member).map((other) => other.kill()));
  await open(page, member);
  await memberRow(page, member.name).getByText('No leader').waitFor();
  await capture('no-quorum');
} finally {
  await browser.close();
  await cluster.stop();
}
