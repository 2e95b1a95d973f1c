import { expect } from '@playwright/test';
import { button, expectAccessible, idle, startPlayground, test } from './fixtures.js';

async function openScene(page, url, scene) {
  await page.goto(url);
  await page.getByRole('combobox', { name: 'Scene' }).selectOption(scene);
  await expect(page.getByRole('region', { name: 'Guide' })).toContainText('step 1 of');
}

const events = (page) => page.getByRole('list', { name: 'Events' });
const position = async (page) => Number(await page.locator('.clock').getAttribute('data-position'));
const realTime = (page) => page.getByLabel('Speed').selectOption('1');

for (const [scene, steps, ending, leader] of [
  ['split-vote', 6, 'S2 wins term 2', 'S2, term 2, leader'],
  ['figure-7', 5, 'All logs are equal', 'S1, term 8, leader'],
  ['figure-8', 5, 'The entry is overwritten', 'S5, term 5, leader'],
  ['figure-8-committed', 6, 'The entry survives', 'S2, term 5, leader'],
  ['no-op', 5, 'The read sees the write', 'S2, term 2, leader'],
  ['add-server', 6, 'The change is complete', 'S1, term 1, leader'],
  ['pre-vote', 3, 'It returns without an election', 'S1, term 1, leader'],
  ['power-loss', 3, 'The leader repairs the log', 'S1, term 1, leader'],
  ['snapshot', 3, 'The snapshot replaces the log', 'S1, term 1, leader'],
]) {
  test(`plays the scene ${scene}`, async ({ page, playground }) => {
    await openScene(page, playground.url, scene);
    await realTime(page);
    const guide = page.getByRole('region', { name: 'Guide' });
    for (let step = 2; step <= steps; step++) {
      await button(page, 'Next').click();
      await expect(guide).toContainText(`step ${step} of ${steps}`);
    }
    await expect(guide).toContainText(ending);
    await expect(button(page, leader)).toBeVisible();
    await button(page, 'Back').click();
    await expect(guide).toContainText(`step ${steps - 1} of`);
  });
}

test('elects a new leader, reproduces the run from its link, and forks it', async ({ page, playground }) => {
  await openScene(page, playground.url, 'pre-vote');
  await button(page, 'Heal').click();
  await button(page, 'Stop').click();
  await expect(button(page, 'S1, term 1, stopped')).toBeVisible();
  await realTime(page);
  await button(page, 'Play').click();
  await expect(page.getByRole('button', { name: /^S[2-5], term \d+, leader/ })).toBeVisible();
  await button(page, 'Copy link').click();
  await expect(page.getByRole('group', { name: 'Election Safety' })).toContainText('2 checks');
  await idle(page);
  const [link, board] = [page.url(), await page.locator('.board').innerText()];
  await page.goto('about:blank');
  await page.goto(link);
  await expect.poll(() => page.locator('.board').innerText()).toBe(board);

  await page.getByRole('slider').fill('250');
  await expect(button(page, 'S1, term 1, leader')).toBeVisible();
  await button(page, 'Write').click();
  await expect(page.getByRole('slider')).toHaveAttribute('max', '250');
  await realTime(page);
  await button(page, 'Play').click();
  await expect(events(page)).toContainText('x=1 is written');
  await expect(events(page)).not.toContainText('stops');

  await page.goto(link.slice(0, -12));
  await expect(page.getByRole('alert')).toContainText('damaged or incomplete');
});

test('a pause during a load keeps the moment of its link', async ({ page, playground }) => {
  await openScene(page, playground.url, 'pre-vote');
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route('**/api/run', (route) => released.then(() => route.continue()));
  await realTime(page);
  await button(page, 'Play').click();
  await expect(page.locator('main')).toHaveAttribute('aria-busy', 'true');
  await button(page, 'Pause').click();
  release();
  await idle(page);

  expect(page.url()).toContain(`&at=${await position(page)}&`);
});

test('the address follows each step', async ({ page, playground }) => {
  await openScene(page, playground.url, 'pre-vote');
  for (const name of ['Step back', 'Step back', 'Step forward']) {
    const before = await position(page);
    await button(page, name).click();
    await expect.poll(() => position(page)).not.toBe(before);
    await expect(page).toHaveURL(new RegExp(`&at=${await position(page)}&`));
  }
});

test('keeps the focus after an action that disables or removes its button', async ({ page, playground }) => {
  await openScene(page, playground.url, 'pre-vote');
  for (const name of ['Heal', 'Undo']) {
    await button(page, name).press('Enter');
    await expect(button(page, name)).toBeDisabled();
    await expect(button(page, name)).toBeFocused();
  }
  await button(page, 'Heal').click();
  await button(page, 'Restart the scene').press('Enter');
  await expect(page.getByRole('region', { name: 'Guide' })).toBeFocused();
});

test('an overwritten write gets its outcome', async ({ page, playground }) => {
  await openScene(page, playground.url, 'pre-vote');
  for (const name of ['Heal', 'Isolate', 'Write']) await button(page, name).click();
  await page.getByLabel('Speed').selectOption('4');
  await button(page, 'Play').click();
  await expect(page.getByRole('button', { name: /^S[2-5], term \d+, leader/ })).toBeVisible();
  await button(page, 'Heal').click();

  await expect(events(page)).toContainText('The write of x=1 has failed: a later leader has overwritten its entry.');
});

test('narrates nothing before the first step of a scene', async ({ page, playground }) => {
  await openScene(page, playground.url, 'add-server');
  const guide = page.getByRole('region', { name: 'Guide' });
  await page.getByRole('slider').fill('0');
  await expect(guide).toContainText('Before the first step');
  await realTime(page);
  await button(page, 'Next').click();
  await expect(guide).toContainText('step 1 of');
});

test('a learner cannot be timed out', async ({ page, playground }) => {
  await openScene(page, playground.url, 'add-server');
  await button(page, 'Add server').click();
  await page.getByRole('button', { name: /^S6, term \d+, learner/ }).click();
  await expect(button(page, 'Time out')).toBeDisabled();
});

test('the menu returns to the shown scene if another cannot start', async ({ page, playground }) => {
  await openScene(page, playground.url, 'pre-vote');
  await page.route('**/api/run', (route) => route.abort());
  await page.getByRole('combobox', { name: 'Scene' }).selectOption('no-op');
  await expect(page.getByRole('alert')).toContainText('does not respond');
  await expect(page.getByRole('combobox', { name: 'Scene' })).toHaveValue('pre-vote');
});

test('inspects and drops a message', async ({ page, playground }) => {
  await openScene(page, playground.url, 'no-op');
  const message = page.getByRole('button', { name: /^AppendEntries from S1 to S3 \(/ });
  await message.click();
  await expect(page.getByRole('region', { name: 'Selection' })).toContainText(/leaderCommit\s*2/);
  await button(page, 'Drop message').click();
  await expect(message).toHaveCount(0);
  await expect(events(page)).toContainText('The AppendEntries from S1 to S3 is dropped.');
});

test('works by keyboard', async ({ page, playground }) => {
  await openScene(page, playground.url, 'no-op');
  await button(page, 'S3, term 1, follower').press('Enter');
  const start = await position(page);
  for (const key of ['s', 'm', 'd', 'ArrowRight']) {
    await page.keyboard.press(key);
    await idle(page);
  }
  await expect(events(page)).toContainText(/is dropped[^]*The process of S3 stops/);
  expect(await position(page)).toBeGreaterThan(start);
  await button(page, 'Partition…').press('Enter');
  await page.keyboard.press('Space');
  await expectAccessible(page);
  await button(page, 'Partition').press('Enter');
  await expect(events(page)).toContainText('separates S1 from S2, S3, S4, S5');
});

test('reports a lost connection and carries on after a restart', async ({ page }) => {
  let playground = await startPlayground(0);
  try {
    await openScene(page, playground.url, 'pre-vote');
    await playground.stop();
    await button(page, 'Write').click();
    await expect(page.getByRole('alert')).toContainText('does not respond');
    playground = await startPlayground(playground.port);
    await button(page, 'Write').click();
    await expect(events(page)).toContainText('write x=1');
    await expect(page.getByRole('alert')).toHaveCount(0);
  } finally {
    await playground.stop();
  }
});

for (const [colorScheme, width, scene] of [['light', 1440, 'figure-7'], ['dark', 390, 'power-loss']]) {
  test(`is accessible in ${colorScheme} at ${width} pixels`, async ({ page, playground }) => {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 900 });
    await openScene(page, playground.url, scene);
    await expectAccessible(page);
  });
}
