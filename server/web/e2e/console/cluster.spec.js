import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from './cluster.js';
import { button, confirm, editState, expect, expectAccessible, expectNoButtonCutOff, memberRow, open, region, SCRIPT_TAG, test, tile } from './fixtures.js';

// The tests share one cluster, and the last ones take it apart.
test.describe.configure({ mode: 'serial' });

let cluster;
const backupTarget = () => join(cluster.directory, 'backups');
test.beforeAll(() => (cluster = new Cluster()).start(['a', 'b', SCRIPT_TAG], [`--backup-to=${backupTarget()}`]));
test.afterAll(() => cluster.stop());

async function roles() {
  const leader = await cluster.leader();
  return [leader, ...cluster.members.slice(0, 3).filter((member) => member !== leader)];
}

test('a follower shows every member, with the match indexes of the leader', async ({ page }) => {
  const [leader, follower, other] = await roles();
  await open(page, follower);

  await expect(page.getByRole('banner')).toContainText(`View of ${follower.name}`);
  await expect(memberRow(page, leader.name)).toContainText(/Leader.*Healthy\s*\d+\.\d+\.\d+/s);
  await expect(memberRow(page, other.name)).toContainText('Healthy');
  await expect(memberRow(page, other.name).locator('[data-label=Match]')).toHaveText(/^[1-9]\d*$/);
  await expect(memberRow(page, other.name).locator('[data-label="Apply lag"]')).toHaveText(/^\d+$/);
  await expect(memberRow(page, other.name).locator('[data-label=Lag]')).toHaveText('0');
  await expect(region(page, 'Timeline')).toContainText(`${leader.name} leads in term`);
  await expect(memberRow(page, SCRIPT_TAG)).toBeVisible();
  await expect(page.locator('body script')).toHaveCount(0);
  await expectAccessible(page);
});

test('a member with damaged entries shows them beside its health', async ({ page }) => {
  const [, follower] = await roles();
  await editState(page, (state) => {
    Object.assign(state.members.find((member) => member.id === state.self).report.storage, { damagedEntries: 2, repairedEntries: '5' });
  });
  await open(page, follower);

  await expect(memberRow(page, follower.name)).toContainText(/Healthy.*Damaged/s);
  await expect(region(page, 'Maintenance')).toContainText(/2 damaged, 5 repaired · scrub passes: \d/);
});

test('a stalled member shows its stage', async ({ page }) => {
  const [, follower] = await roles();
  await editState(page, (state) => {
    state.members.find((member) => member.id === state.self).report.notReady = { cause: 'STALLED', reason: 'an fsync hangs', stage: 'disk' };
  });
  await open(page, follower);

  await expect(memberRow(page, follower.name)).toContainText('Stalled: disk');
});

test('shows the memory account by kind', async ({ page }) => {
  const [leader] = await roles();
  await open(page, leader);

  await expect(region(page, 'Memory')).toContainText(/of this member's account of [\d.]+ [MG]iB in use.*connections\s*[1-9][\d.]* KiB of [\d.]+ [MG]iB/s);
  await expect(region(page, 'Memory').getByRole('progressbar')).toHaveCount(10);
});

test('a follower shows the age of the backup, its failure and its recovery', async ({ page }) => {
  const [leader, follower] = await roles();
  const { revision } = (await leader.put('saved', '1')).header;
  await open(page, follower);
  const maintenance = region(page, 'Maintenance');
  await expect(maintenance).toContainText(new RegExp(`Up to date · restores up to revision ${revision} of .* · last full backup \\d.* ago`));
  await expect(maintenance).toContainText(`${leader.name} uploads to ${backupTarget()}`);
  await expect(tile(page, 'Backup age')).toContainText(new RegExp(`under 1 s\\s*up to revision ${revision}`));

  renameSync(backupTarget(), `${backupTarget()}.away`);
  writeFileSync(backupTarget(), 'not a directory');
  await leader.put('saved', '2');
  await expect(page.getByRole('alert')).toContainText(/The continuous backup is failing on .*failed/s);
  await expect(maintenance).toContainText('s behind');

  rmSync(backupTarget());
  renameSync(`${backupTarget()}.away`, backupTarget());
  await expect(maintenance).toContainText('Up to date');
  await expect(page.getByRole('alert')).toHaveCount(0);
});

test('says when the backup is more than 10 s behind, or the leader has no target', async ({ page }) => {
  const [, follower] = await roles();
  let edit = (report) => Object.assign(report.backup, { lagMillis: '75000' });
  await editState(page, (state) => {
    state.members.filter((member) => member.report?.role === 'LEADER').forEach((member) => edit(member.report));
  });
  await open(page, follower);
  await expect(page.getByRole('main')).toContainText('The continuous backup is 1 min 15 s behind.');
  await expect(tile(page, 'Backup age')).toContainText('1 min 15 s');

  edit = (report) => delete report.backup;
  await expect(page.getByRole('alert')).toContainText(/The continuous backup has stopped.*has no --backup-to/s);
});

test('shows the state of a standby as its leader reports it', async ({ page }) => {
  const [, follower] = await roles();
  await editState(page, ({ members }) => {
    for (const { report } of members.filter((member) => member.report)) {
      report.standby = { state: 'following', source: 'old:2379', revision: '40', sourceRevision: '43', lagMillis: report.role === 'LEADER' ? '400' : '5000' };
    }
  });
  await open(page, follower);

  await expect(page.locator('.notice.accent')).toContainText(/is following old:2379.*3 revisions and under 1 s behind/s);
});

test('a member that is cut off from the leader gets no advice for a lost quorum', async ({ page }) => {
  const [leader, follower, other] = await roles();
  await editState(page, ({ members, self }) => {
    const [head, lost] = [leader, other].map(({ name }) => members.find((member) => member.name === name));
    if (lost.report) Object.assign(lost.report, { leader: undefined, notReady: { cause: 'NO_LEADER', reason: 'check that a majority is running' } });
    if (self === lost.id) delete head.report;
    else if (head.report) head.report.followers.find(({ id }) => id === lost.id).responsive = false;
  });
  for (const viewer of [follower, other]) {
    await open(page, viewer);
    await expect(memberRow(page, other.name)).toContainText('Cut off');
    // The tile shortens a long name.
    await expect(tile(page, 'Leader')).toContainText(leader.name.slice(0, 20));
    await expect(page.getByRole('main')).toContainText(`${other.name} is cut off from the leader ${leader.name}.`);
    await expect(page.getByRole('main')).not.toContainText('majority');
  }
});

test('takes the judgement of a lag from the member', async ({ page }) => {
  const [leader, follower] = await roles();
  await editState(page, ({ members }) => {
    for (const { name, report } of members.filter((member) => member.report)) {
      if (name === leader.name) report.commitIndex = '900000';
      if (name === follower.name) report.notReady = { cause: 'BEHIND', reason: 'lags behind the leader' };
    }
  });
  await open(page, follower);

  await expect(memberRow(page, follower.name)).toContainText('Behind');
  await expect(memberRow(page, leader.name)).toContainText('Healthy');
  await expect(page.getByRole('banner')).not.toContainText('Live');
});

test('each alarm has its own advice', async ({ page }) => {
  const [, follower] = await roles();
  let raised;
  await editState(page, ({ members, self }) => Object.assign(members.find(({ id }) => id === self).report, raised));
  for (const [changes, text, health] of [
    [{ alarms: ['CORRUPT'] }, /CORRUPT on .*stores differ/s, 'Alarm'],
    [{ historyAlarms: [{ kind: 'TWO_HISTORIES', text: `TWO HISTORIES: ${SCRIPT_TAG}`, unhealthy: false }] }, /TWO HISTORIES on .*\s<script>alert/s, 'Healthy'],
    [{ historyAlarms: [{ kind: 'LOST_ENTRIES', text: 'LOST ENTRIES: 7 to 9', unhealthy: true }] }, /LOST ENTRIES on .*7 to 9/s, 'Alarm'],
  ]) {
    raised = changes;
    await open(page, follower);
    await expect(page.getByRole('alert')).toContainText(text);
    await expect(page.getByRole('alert')).not.toContainText('space');
    await expect(tile(page, 'Status')).toContainText('Alarm');
    await expect(memberRow(page, follower.name)).toContainText(health);
    await expect(button(page, 'Disarm')).toHaveCount(0);
  }
});

test('cuts off no button at 1,280 pixels, also with large numbers', async ({ page }) => {
  const [leader, follower] = await roles();
  await open(page, leader);
  await expect(memberRow(page, follower.name)).toContainText('Healthy');
  await expectNoButtonCutOff(page);

  await editState(page, ({ members }) => {
    for (const { report } of members.filter((member) => member.report)) {
      Object.assign(report, { commitIndex: '123456789', appliedIndex: '123456789', notReady: { cause: 'STALLED', reason: 'slow', stage: 'REPLICATION' } });
    }
  });
  await expect(memberRow(page, follower.name)).toContainText('123,456,789');
  await expectNoButtonCutOff(page);
});

test('the charts follow the load', async ({ page }) => {
  const [leader] = await roles();
  await open(page, leader);

  await expect(async () => {
    await leader.put('load', 'x');
    const text = await page.locator('.charts').innerText();
    expect(text).toMatch(/Writes [1-9].*Request latency.*Mean \d.*Fsync time.*Mean \d.*B of \d/s);
  }).toPass({ intervals: [100], timeout: 30_000 });
});

test('a hidden tab neither polls nor watches', async ({ page }) => {
  const [leader] = await roles();
  await page.clock.install();
  await open(page, leader, 'keys');
  await expect(region(page, 'Live changes')).toContainText('Watching');

  const watchEnded = page.waitForEvent('requestfailed', (request) => request.url().endsWith('/watch'));
  await page.evaluate(() => {
    Object.defineProperty(document, 'hidden', { value: true });
    document.dispatchEvent(new Event('visibilitychange'));
    window.fetches = 0;
    window.fetch = () => new Promise(() => window.fetches++);
  });
  await watchEnded;
  await page.clock.runFor(60_000);

  expect(await page.evaluate(() => window.fetches)).toBe(0);
});

test('moves the leader, and sends the user of a follower to the leader', async ({ page }) => {
  const [leader, follower] = await roles();
  await open(page, follower);
  await button(page, `Make leader: ${follower.name}`).click();
  await page.getByRole('dialog').getByRole('link', { name: `${leader.url}/console` }).click();

  await expect(page.getByRole('banner')).toContainText(`View of ${leader.name}`);
  await button(page, `Make leader: ${follower.name}`).click();
  await expectAccessible(page);
  await confirm(page, 'Move leader');

  await expect(memberRow(page, follower.name)).toContainText('Leader');
  expect(await cluster.leader()).toBe(follower);
});

test('promotes and removes a member, but not when the dialog is cancelled', async ({ page }) => {
  const [leader] = await roles();
  const learner = await cluster.addLearner('d');
  await open(page, learner);
  await expect(memberRow(page, 'd')).toContainText(/Learner.*Healthy/s);
  // Chromium does not always keep a body that the page read as a stream, so the request is sent again.
  const state = await (await page.request.fetch(await page.waitForRequest('**/api/state'))).json();
  expect(state.members.map((member) => member.name)).toContain('d');
  expect(JSON.stringify(state)).not.toContain('http://');
  await open(page, leader);

  await button(page, 'Remove: d').click();
  await button(page, 'Cancel').click();
  await expect(memberRow(page, 'd').locator('[data-label=Lag]')).toHaveText('0');
  await button(page, 'Promote: d').click();
  await confirm(page, 'Promote');
  await expect(memberRow(page, 'd')).toContainText('Follower');
  await button(page, 'Remove: d').click();
  await confirm(page, 'Remove member');

  await expect(memberRow(page, 'd')).toHaveCount(0);
  await expect(region(page, 'Timeline')).toContainText(/was removed.*became a voter.*was added as a learner/s);
  await learner.kill();
});

test('re-admits a member that has lost its data', async ({ page }) => {
  const [leader, wiped, other] = await roles();
  await open(page, leader);
  await expect(memberRow(page, wiped.name)).toContainText('Healthy');
  await expect(page.getByRole('button', { name: 'Re-admit' })).toHaveCount(0);
  await wiped.kill();
  rmSync(wiped.dataDirectory, { recursive: true });
  await expect(wiped.start('--initial-cluster-state=existing')).rejects.toThrow('has lost its data');

  // The member exits at its first refusal, which may come from either peer.
  const state = await (await page.request.post(`${leader.url}/console/api/state`, { headers: { 'jangada-console': '1' }, data: {} })).json();
  if (!state.members.some((member) => member.refused)) await open(page, other);
  await expect(memberRow(page, wiped.name)).toContainText('Refused');
  await button(page, `Re-admit: ${wiped.name}`).click();
  await expect(page.getByRole('dialog')).toContainText(/lost votes and acknowledged writes.*Stop every other copy/s);
  await confirm(page, 'Re-admit');

  await wiped.start('--initial-cluster-state=existing');
  await expect(memberRow(page, wiped.name)).toContainText(/Follower.*Healthy/s);
  await expect(page.getByRole('button', { name: 'Re-admit' })).toHaveCount(0);
  expect((await wiped.get('load')).value.toString()).toBe('x');
});

test('shows the new leader after a kill, and stays useful without a quorum', async ({ page }) => {
  const [leader, viewer, other] = await roles();
  await open(page, leader);
  await expect(memberRow(page, leader.name)).toContainText('Leader');

  await leader.kill();
  await expect(memberRow(page, leader.name)).toContainText('Unreachable');
  await expect(memberRow(page, viewer.name)).toContainText('Unknown');
  await expect(page.locator('.good, .node.leader')).toHaveCount(0);
  await expect(button(page, `Remove: ${other.name}`)).toBeDisabled();
  await page.getByRole('alert').getByRole('link', { name: viewer.name, exact: true }).click();
  await expect(page.getByRole('banner')).toContainText(`View of ${viewer.name}`);
  const successor = await cluster.leader();
  const { raftTerm } = await successor.call('maintenance/status');
  await expect(memberRow(page, successor.name)).toContainText('Leader');
  await expect(memberRow(page, leader.name)).toContainText('Unreachable');
  await expect(button(page, `Make leader: ${leader.name}`)).toHaveCount(0);
  await expect(region(page, 'Timeline')).toContainText(`${successor.name} leads in term ${raftTerm}`);

  await button(page, `Remove: ${other.name}`).click();
  await button(page, 'Remove member').click();
  await expect(page.getByRole('dialog').getByRole('alert')).toContainText('Failed: the removal was refused');

  await other.kill();
  await page.reload();
  await expect(page.getByRole('main')).toContainText(/Cut off\s*1 of 3 voters respond/);
  await expect(page.getByRole('alert').first()).toContainText(`${viewer.name} knows no leader`);
  await expect(page.getByRole('alert').first()).toContainText(/may carry on without it.*The consoles of the other members/s);
  await expect(page.getByRole('main')).toContainText(`${viewer.name} is not ready: no leader is known`);
  await expectAccessible(page);
  await button(page, 'Download backup').click();
  await button(page.getByRole('dialog'), 'Download').click();
  await expect(page.getByRole('dialog')).toContainText('no backup was taken: this member reaches no quorum');
  await page.getByLabel('Accept this member\'s own state').check();
  await Promise.all([page.waitForEvent('download'), confirm(page, 'Download')]);
  await page.getByRole('link', { name: 'Keys' }).click();
  await page.getByRole('link', { name: 'load' }).click();
  await expect(page.getByRole('group', { name: 'Value', exact: true })).toHaveText('x');
});
