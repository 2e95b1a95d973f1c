import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'node:net';
import { once } from 'node:events';
import { expect } from '@playwright/test';
import { button, expectAccessible, launch, startPlayground, test } from './fixtures.js';

let folder;
test.beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'jangada-playground-'))));
test.afterEach(() => rmSync(folder, { recursive: true }));

const upload = (page, text) => page.locator('#file').setInputFiles({ name: 'file', mimeType: 'text/plain', buffer: Buffer.from(text) });

async function freeUrls() {
  const servers = [createServer(), createServer()].map((server) => server.listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const urls = servers.map((server) => `http://127.0.0.1:${server.address().port}`);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return urls;
}

test('steps through the failure of a mutant, and shows its text as text', async ({ page }, testInfo) => {
  const sim = await launch(['sim', '--mutant', 'W21', '--seed', '1', '--failure-file', join(folder, 'failure.json')], /\.\/jangada playground (.+)\n/);
  await sim.stop();
  const playground = await startPlayground(0, sim.match[1]);
  try {
    await page.goto(playground.url);
    await button(page, 'Step forward').click();
    await expect(page.locator('.clock')).toContainText('Step 2 of');
    await expect(page.getByRole('alert')).toHaveCount(0);
    await button(page, 'Go to the violation').click();
    await expect(page.getByRole('alert')).toContainText(/Invariant I\d+ is violated/);
    await page.screenshot({ path: testInfo.outputPath('failure.png') });
    await expectAccessible(page);

    const sentence = '<script>document.title = 1</script>';
    await upload(page, JSON.stringify({ ...JSON.parse(readFileSync(sim.match[1], 'utf8')), violation: { invariant: 'I1', sentence } }));
    await expect(page.getByRole('region', { name: 'Guide' })).toContainText(sentence);
    await button(page, 'Go to the violation').click();
    await expect(page.getByRole('group', { name: 'Election Safety' })).toContainText('violated');
  } finally {
    await playground.stop();
  }
});

test('steps through the flight recording of a real member', async ({ page, playground }, testInfo) => {
  const [client, peer] = await freeUrls();
  const member = await launch(
    ['server', '--name', 'a', '--data-dir', join(folder, 'a'), '--listen-client-urls', client, '--advertise-client-urls', client,
      '--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer, '--initial-cluster', `a=${peer}`],
    /ready to serve client requests/,
  );
  await member.stop();
  await page.goto(playground.url);
  await upload(page, 'not a recording');
  await expect(page.getByRole('alert')).toContainText('neither a simulator failure nor a flight recording');
  await page.locator('#file').setInputFiles(join(folder, 'a/member/blackbox'));
  await expect(page.getByRole('group', { name: 'Current step' })).toContainText("saves the member's state");
  await button(page, 'Go to the end').click();
  await expect(page.getByRole('list', { name: 'Events' })).toContainText('becomes the leader');
  await expect(page.getByRole('img', { name: /^Entry 1,.*committed/ })).toBeVisible();
  await page.screenshot({ path: testInfo.outputPath('recording.png') });
});
