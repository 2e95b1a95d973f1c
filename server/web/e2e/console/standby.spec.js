import { Cluster, jangada } from './cluster.js';
import { button, editState, expect, expectAccessible, expectNoButtonCutOff, memberRow, open, region, SCRIPT_TAG, test, tile } from './fixtures.js';

// The tests follow one standby from its empty start to its promotion.
test.describe.configure({ mode: 'serial' });

let clusters;
let source;
let standby;
test.beforeAll(async () => {
  clusters = [new Cluster(), new Cluster()];
  [source] = await clusters[0].prepare(['primary']);
  [standby] = await clusters[1].prepare(['spare'], [`--follow=${source.url}`]);
});
test.afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())));

const notice = (page) => page.locator('.notice', { hasText: /standby|fenced/ }).first();

test('an empty standby is neither healthy nor live, and then follows', async ({ page }) => {
  const copied = standby.start();
  await expect(() => standby.call('maintenance/status')).toPass({ intervals: [250] });
  await open(page, standby);
  await expect(tile(page, 'Status')).toContainText('No copy');
  await expect(memberRow(page, 'spare')).toContainText('No copy');
  await expect(page.getByRole('banner')).toContainText('Standby: no copy');
  await expect(notice(page)).toContainText('It has no copy yet');

  await Promise.all([source.start(), copied]);
  await source.put('copied', 'value');
  await expect(tile(page, 'Status')).toContainText('Following');
  await expect(tile(page, 'Standby lag')).toContainText(/ s\s*0 revisions behind/);
  await expect(page.locator('body')).not.toContainText('Healthy');
  await expectAccessible(page);

  await open(page, standby, 'keys', { key: 'copied' });
  await expect(region(page, 'Key')).toContainText(/Read-only: this cluster is a standby.*value/s);
  await expect(button(page, 'Edit')).toHaveCount(0);
  await expect(page.getByRole('banner')).toContainText('Standby: following');
});

test('shows each further state of a standby, in the keys view too', async ({ page }) => {
  let reported;
  await editState(page, ({ members: [{ report }] }) => Object.assign(report.standby, { revision: '40', sourceRevision: '43', lagMillis: '400' }, reported));
  await open(page, standby);
  for (const [changes, status, tone, text] of [
    [{ lagMillis: '75000' }, 'Following', 'warning', '3 revisions and 1 min 15 s behind'],
    [{ hasProblem: true, problem: 'the quota is too small' }, 'Following', 'warning', 'the quota is too small'],
    [{ state: 'copying' }, 'Copying', 'warning', 'is copying'],
    [{ state: 'promoting' }, 'Promoting', 'warning', 'is being promoted'],
    [{ state: 'interrupted', source: undefined, hasProblem: true }, 'Interrupted', 'warning', /cannot follow its source.*root's console/s],
    [{ state: 'promoted', hasProblem: true, problem: 'the old source took writes' }, 'Needs attention', 'danger', /was promoted.*took writes/s],
    [{ state: 'stopped', hasProblem: true, problem: SCRIPT_TAG }, 'Not following', 'danger', `It stays at revision 40. Problem: ${SCRIPT_TAG}`],
  ]) {
    reported = changes;
    await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange'))); // Polls at once.
    await expect(notice(page)).toContainText(text);
    await expect(notice(page)).toContainClass(tone);
    await expect(tile(page, 'Status')).toContainText(status);
  }
  await expect(page.locator('body')).not.toContainText('Healthy');

  await page.getByRole('link', { name: 'Keys' }).click();
  await expect(page.getByRole('banner')).toContainText('Standby: not following');
  await expect(notice(page)).toContainText('has stopped following');
});

test('a promotion begins a history, and fences the source', async ({ page }) => {
  await jangada('--endpoints', standby.url, '--command-timeout=60s', 'standby', 'promote');
  await open(page, standby);
  await expect(tile(page, 'Status')).toContainText('Healthy');
  await expect(region(page, 'Histories').getByRole('row')).toHaveText([/Origin/, /[0-9a-f]{16}\s*current\s*promoted from a standby/, /founded/]);
  await expect(notice(page)).toHaveCount(0);
  await expectNoButtonCutOff(page);

  await open(page, source);
  await expect(tile(page, 'Status')).toContainText('Fenced');
  await expect(memberRow(page, 'primary')).toContainText('Fenced');
  await expect(page.getByRole('banner')).toContainText('Fenced');
  await expect(notice(page)).toContainText(`${standby.url} takes over`);
});
