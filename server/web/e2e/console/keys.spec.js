import { join } from 'node:path';
import { base64, Cluster, jangada } from './cluster.js';
import { button, confirm, expect, expectAccessible, open, region, SCRIPT_TAG, test } from './fixtures.js';

let cluster;
let member;
test.beforeAll(async () => {
  cluster = new Cluster();
  [member] = await cluster.start(['solo'], [`--quota-backend-bytes=${8 << 20}`]);
});
test.afterAll(() => cluster.stop());

const value = (page) => page.getByRole('group', { name: 'Value', exact: true });
const draft = (page) => page.getByLabel('New value');
const stored = async (key) => (await member.get(key))?.value.toString();

async function save(page) {
  await button(page, 'Save').click();
  await expect(draft(page)).toBeHidden();
}

/** Holds back the page's calls of a path, and returns the function that lets them pass. */
async function hold(page, path) {
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route(`**/api/${path}`, (route) => released.then(() => route.continue()));
  return release;
}

test('browses by folder and prefix, in pages', async ({ page }) => {
  await Promise.all(Array.from({ length: 60 }, (_, i) => member.put(`tree/many/${String(i).padStart(2, '0')}`, '')));
  await member.put('tree/one', '1');
  await open(page, member, 'keys', { prefix: 'tree/' });
  const entries = region(page, 'Key list').getByRole('table').getByRole('link');

  await expect(entries).toHaveText(['many/', 'one']);
  await expect(region(page, 'Key list')).toContainText(/many\/\s*60/);
  await entries.first().click();
  await expect(entries).toHaveCount(50);
  await button(page, 'Next').click();
  await expect(entries).toHaveText(['50', '51', '52', '53', '54', '55', '56', '57', '58', '59']);
  await button(page, 'Previous').click();
  await expect(entries).toHaveCount(50);
  await page.getByLabel('Prefix').fill('tree/many/4');
  await button(page, 'Browse').click();
  await expect(entries).toHaveCount(10);
});

test('measures a folder in several steps, largest first, and can stop', async ({ page }) => {
  const success = Array.from({ length: 128 }, (_, i) => ({ request_put: { key: base64(`du/b/${100 + i}`) } }));
  for (let i = 0; i < 33; i++) await member.call('kv/txn', { success });
  await member.put('du/a', '1');
  const release = await hold(page, 'keys/usage');
  await open(page, member, 'keys', { prefix: 'du/' });
  const usage = region(page, 'Space used');

  await button(usage, 'Measure').click();
  await expect(usage).toContainText('so far');
  await Promise.all([page.waitForEvent('requestfailed'), button(usage, 'Stop').click()]);
  release();
  await button(usage, 'Measure').click();
  await expect(usage.getByRole('row')).toHaveText([/Largest/, /du\/b\/\s*128\s*33 KiB\s*1 MiB/, /du\/a\s*1\s*261 B\s*0 B/]);
  await expectAccessible(page);
  await usage.getByRole('link', { name: 'du/b/' }).click();
  await expect(usage.getByRole('table')).toBeHidden();
});

test('creates, edits and deletes a key with the keyboard alone', async ({ page }) => {
  const { keyboard } = page;
  async function press(target) {
    await expect(target).toBeVisible();
    for (let i = 0; i < 100 && !(await target.evaluate((element) => element === document.activeElement)); i++) await keyboard.press('Tab');
    await expect(target).toBeFocused();
    await keyboard.press('Enter');
  }
  await open(page, member);

  await press(page.getByRole('link', { name: 'Keys' }));
  await press(button(page, 'New key'));
  await expect(page.getByRole('textbox', { name: 'Key', exact: true })).toBeFocused();
  await keyboard.type('typed');
  await press(draft(page));
  await keyboard.press('Backspace');
  await keyboard.type('one');
  await press(button(page, 'Save'));
  await press(button(page, 'Edit'));
  await expect(draft(page)).toBeFocused();
  await keyboard.press('End');
  await keyboard.type(' two');
  await press(button(page, 'Save'));
  await expect(value(page)).toHaveText('one two');
  expect(await stored('typed')).toBe('one two');

  await press(button(page, 'Delete'));
  await keyboard.press('Escape');
  await expect(button(page, 'Delete')).toBeFocused();
  await keyboard.press('Enter');
  await press(button(page.getByRole('dialog'), 'Delete'));
  await expect(region(page, 'Key')).toContainText('This key does not exist');
});

test('a conflict overwrites nothing and loses no text', async ({ page }) => {
  await member.put('contested', 'first');
  await open(page, member, 'keys', { key: 'contested' });
  await button(page, 'Edit').click();
  await draft(page).fill('mine');
  await member.put('contested', 'theirs');

  await button(page, 'Save').click();
  await expect(page.getByRole('group', { name: 'Current value' })).toHaveText('theirs');
  await expect(draft(page)).toHaveValue('mine');
  expect(await stored('contested')).toBe('theirs');
  await expectAccessible(page);

  await button(page, 'Overwrite with my value').click();
  await expect(value(page)).toHaveText('mine');
  expect(await stored('contested')).toBe('mine');
});

test('an edit keeps the lease, the line breaks, the byte order mark and large numbers', async ({ page }) => {
  const lease = '9223372036854775807';
  const json = (flag) => `\uFEFF{\r\n"id": 18446744073709551615, "on": ${flag}\r\n}`;
  await member.call('lease/grant', { ID: lease, TTL: 3600 });
  await member.put('leased/json', json(false), lease);
  await open(page, member, 'leases');
  await page.getByRole('link', { name: '7fffffffffffffff' }).click();
  await expect(region(page, 'Lease')).toContainText(/Granted\s*1 h 0 min\s*Time left\s*\d/);
  await expectAccessible(page);
  await page.getByRole('link', { name: 'leased/json' }).click();

  await expect(value(page)).toContainText('"id": 18446744073709551615');
  await button(page, 'Edit').click();
  const text = await draft(page).inputValue();
  await draft(page).fill(text.replace('false', 'tru'));
  await button(page, 'Save').click();
  await expect(page.getByRole('alert')).toContainText('not valid JSON');
  await draft(page).fill(text.replace('false', 'true'));
  await save(page);

  expect(await member.get('leased/json')).toMatchObject({ lease, value: Buffer.from(json(true)) });
});

test('shows and edits a binary value under a binary key', async ({ page }) => {
  const key = Buffer.from([...Buffer.from('binary/'), 0xff, 0x00, 0x5c]);
  await member.put(key, [0x00, 0xfe, 0x0d]);
  await open(page, member, 'keys', { prefix: 'binary/' });
  await page.getByRole('link', { name: '\\xff\\x00\\\\', exact: true }).click();

  await expect(value(page)).toHaveText('00 fe 0d');
  await button(page, 'Edit').click();
  await draft(page).fill('00 fe 0d 80');
  await button(page, 'Base64').click();
  await expect(draft(page)).toHaveValue('AP4NgA==');
  await save(page);
  expect([...(await member.get(key)).value]).toEqual([0x00, 0xfe, 0x0d, 0x80]);
});

test('shows markup in keys and values as text', async ({ page }) => {
  const key = `markup/${SCRIPT_TAG}`;
  const markup = `${SCRIPT_TAG}<img src=x onerror=alert(2)>`;
  await open(page, member, 'keys', { prefix: 'markup/' });
  await expect(region(page, 'Live changes')).toContainText('Watching');
  await member.put(key, markup);

  await expect(region(page, 'Live changes')).toContainText(markup);
  await region(page, 'Live changes').getByRole('link', { name: key }).click();
  await expect(value(page)).toHaveText(markup);
  await expect(region(page, 'History')).toContainText(markup);
  await button(page, 'Delete').click();
  await expect(page.getByRole('dialog')).toContainText(key);
  await expect(page.locator('body script, main img, dialog img')).toHaveCount(0);
});

test('keeps only the last hundred live changes', async ({ page }) => {
  await open(page, member, 'keys', { prefix: 'busy/' });
  await expect(region(page, 'Live changes')).toContainText('Watching');
  await member.call('kv/txn', { success: Array.from({ length: 120 }, (_, i) => ({ request_put: { key: base64(`busy/${i}`) } })) });
  await member.call('kv/deleterange', { key: base64('busy/7') });

  await expect(region(page, 'Live changes').getByRole('listitem').first()).toContainText(/Delete\s*busy\/7/);
  await expect(region(page, 'Live changes').getByRole('listitem')).toHaveCount(100);
});

test('an action that fails after its dialog was closed reports the failure', async ({ page }) => {
  const release = await hold(page, 'kv/compaction');
  await open(page, member);
  await button(page, 'Compact').click();
  await page.getByLabel('Revision').fill('999999');
  await button(page.getByRole('dialog'), 'Compact').click();
  await button(page, 'Close').click();
  release();

  await expect(page.getByRole('status')).toContainText(/Failed.*future revision/);
});

test('the name of a new key is fixed during its save', async ({ page }) => {
  const release = await hold(page, 'kv/txn');
  await open(page, member, 'keys', { prefix: 'fixed' });
  await button(page, 'New key').click();
  await button(page, 'Save').click();

  await expect(page.getByRole('textbox', { name: 'Key', exact: true })).not.toBeEditable();
  release();
  await expect(draft(page)).toBeHidden();
});

test('says that a key which is created again has no lease', async ({ page }) => {
  const { ID } = await member.call('lease/grant', { TTL: 3600 });
  await member.put('mortal', 'x', ID);
  await open(page, member, 'keys', { key: 'mortal' });
  await button(page, 'Edit').click();
  await member.call('lease/revoke', { ID });
  await button(page, 'Save').click();

  await expect(region(page, 'Key')).toContainText('the new key has no lease');
});

test('Refresh reads the keys of the open lease again', async ({ page }) => {
  const { ID } = await member.call('lease/grant', { TTL: 3600 });
  await Promise.all(Array.from({ length: 201 }, (_, i) => member.put(`held/${i}`, '', ID)));
  await open(page, member, 'leases', { id: BigInt(ID).toString(16) });
  await expect(region(page, 'Lease')).toContainText(/Keys\s*201/);
  await member.put('held/more', '', ID);
  await button(page, 'Refresh').click();

  await expect(region(page, 'Lease')).toContainText(/Keys\s*202/);
});

test('keeps the history of a key that changes between polls, and marks the gap', async ({ page }) => {
  await member.put('hot', 'heat 1');
  await open(page, member, 'keys', { key: 'hot' });
  const versions = region(page, 'History').getByRole('listitem');
  await expect(versions).toHaveText([/heat 1/]);
  const release = await hold(page, 'kv/range');
  for (const i of [2, 3, 4]) await member.put('hot', `heat ${i}`);
  release();

  await expect(versions).toHaveText([/heat 4/, /not shown/, /heat 1/]);
  await button(page, 'Show them').click();
  await expect(versions).toHaveText([/heat 4/, /heat 3/, /heat 2/, /heat 1/]);
});

test('a write during a search for deleted versions keeps the history in order', async ({ page }) => {
  await member.put('reborn', 'old');
  await member.call('kv/deleterange', { key: base64('reborn') });
  await member.put('reborn', 'first');
  const release = await hold(page, 'watch');
  await open(page, member, 'keys', { key: 'reborn' });
  const versions = region(page, 'History').getByRole('listitem');
  await button(page, 'Search for deleted versions').click();
  await member.put('reborn', 'second');
  await expect(versions).toHaveText([/second/, /first/]);
  release();

  await expect(versions).toHaveText([/second/, /first/, /Deleted/, /old/]);
});

test('a search for deleted versions ends when the user leaves the view', async ({ page }) => {
  await open(page, member, 'keys', { prefix: 'other/', key: 'absent' });
  const isSearch = (request) => request.url().endsWith('/watch') && request.postData().includes(base64('absent'));
  await Promise.all([page.waitForRequest(isSearch), button(page, 'Search for deleted versions').click()]);

  // The search would end by itself after 15 s.
  await Promise.all([page.waitForEvent('requestfailed', { predicate: isSearch, timeout: 10_000 }), page.getByRole('link', { name: 'Cluster' }).click()]);
});

test('restores an earlier version as a new write, unless the key has changed meanwhile', async ({ page }) => {
  const bytes = Buffer.from([0, 255, 10]);
  const { revision } = (await member.put('undo', bytes)).header;
  await member.put('undo', 'mistake');
  await open(page, member, 'keys', { key: 'undo' });

  await button(page, `Restore revision ${revision}`).click();
  await member.put('undo', 'meanwhile');
  await button(page.getByRole('dialog'), 'Restore').click();
  await expect(page.getByRole('dialog')).toContainText('the key has changed since you opened this dialog');
  expect(await stored('undo')).toBe('meanwhile');
  await button(page, 'Cancel').click();

  await expect(value(page)).toHaveText('meanwhile');
  await expect(region(page, 'History').getByRole('button', { name: 'Restore' })).toHaveCount(2);
  await button(page, `Restore revision ${revision}`).click();
  await confirm(page, 'Restore');
  expect(await member.get('undo')).toMatchObject({ value: bytes, version: '4' });
});

test('restores a version with its lease, and says when that is gone', async ({ page }) => {
  const lease = (await member.call('lease/grant', { TTL: 600 })).ID;
  const { revision } = (await member.put('leased-once', 'held', lease)).header;
  await member.put('leased-once', 'free');
  await open(page, member, 'keys', { key: 'leased-once' });
  await button(page, `Restore revision ${revision}`).click();
  await confirm(page, 'Restore');
  expect((await member.get('leased-once')).lease).toBe(lease);

  await member.call('lease/revoke', { ID: lease });
  await expect(region(page, 'Key')).toContainText('This key does not exist');
  await button(page, 'Search for deleted versions').click();
  await button(page, `Restore revision ${revision}`).click();
  await button(page.getByRole('dialog'), 'Restore').click();
  await expect(page.getByRole('dialog')).toContainText('has expired or was revoked, so nothing was written');
  await page.getByLabel('Restore without a lease').check();
  await confirm(page, 'Restore');
  const restored = await member.get('leased-once');
  expect([restored.value.toString(), restored.lease]).toEqual(['held', undefined]);
});

test('shows the history across a deletion, and then back to a compaction', async ({ page }) => {
  await member.put('story', 'earlier life');
  await member.call('kv/deleterange', { key: base64('story') });
  const revisions = [];
  for (let i = 1; i <= 13; i++) revisions.push((await member.put('story', `chapter ${i}`)).header.revision);
  await open(page, member, 'keys', { key: 'story' });
  const versions = region(page, 'History').getByRole('listitem');

  await button(page, 'Show older versions').click();
  await button(page, 'Search for deleted versions').click();
  await expect(region(page, 'History')).toContainText(/chapter 13.*chapter 1\s.*Deleted.*earlier life.*whole history/s);
  await expect(versions).toHaveCount(15);

  await open(page, member);
  await button(page, 'Compact').click();
  await page.getByLabel('Revision').fill(revisions[10]);
  await confirm(page, 'Compact');
  await expect(region(page, 'Maintenance')).toContainText(`Compacted to revision ${revisions[10]}`);
  await open(page, member, 'keys', { key: 'story' });
  await page.reload();
  await expect(versions).toHaveText([/chapter 13/, /chapter 12/, /chapter 11/]);
  await expect(region(page, 'History')).toContainText('is compacted');
});

test('a deleted key shows its last value from before the compaction', async ({ page }) => {
  const written = (await member.put('late', 'last words')).header.revision;
  const { revision } = (await member.put('unrelated', '')).header;
  await member.call('kv/deleterange', { key: base64('late') });
  await member.call('kv/compaction', { revision });
  await open(page, member, 'keys', { key: 'late' });
  await button(page, 'Search for deleted versions').click();

  await expect(region(page, 'History').getByRole('listitem')).toHaveText([/Deleted/, /last words/]);
  await button(page, `Restore revision ${written}`).click();
  await confirm(page, 'Restore');
  expect(await stored('late')).toBe('last words');
});

test('restores the version that a compaction has kept, and refuses an older one', async ({ page }) => {
  const gone = (await member.put('aged', 'gone')).header.revision;
  const kept = (await member.put('aged', 'kept')).header.revision;
  const { revision } = (await member.put('unrelated', '')).header;
  await member.put('aged', 'now');
  await open(page, member, 'keys', { key: 'aged' });
  await button(page, `Restore revision ${gone}`).click();
  await member.call('kv/compaction', { revision });

  await button(page.getByRole('dialog'), 'Restore').click();
  await expect(page.getByRole('dialog')).toContainText('has been compacted, so nothing was written');
  await button(page, 'Cancel').click();
  await button(page, `Restore revision ${kept}`).click();
  await confirm(page, 'Restore');
  expect(await stored('aged')).toBe('kept');
});

test('the top view ranks prefixes, clients and watchers, and keeps keys as text', async ({ page }) => {
  const prefix = '<img src=x onerror=alert(1)>/';
  const watching = new AbortController();
  const watch = { create_request: { key: base64(prefix), range_end: base64(prefix.replace('/', '0')) } };
  const events = await fetch(`${member.url}/v3/watch`, { method: 'POST', body: JSON.stringify(watch), signal: watching.signal });
  const drained = events.body.pipeTo(new WritableStream()).catch(() => {});
  await member.put('bulk/a/1', 'x'.repeat(20_000));
  const first = (name) => region(page, name).getByRole('row').nth(1);
  const underLoad = (check) => expect(async () => {
    await Promise.all([member.get('bulk/a/1'), ...[1, 2, 3].map((i) => member.put(`${prefix}hot/${i}`, ''))]);
    await check({ timeout: 100 });
  }).toPass({ intervals: [50], timeout: 60_000 });

  await open(page, member, 'top');
  await underLoad(async (briefly) => {
    await expect(first('Prefixes')).toContainText(`${prefix}hot/`, briefly);
    await expect(first('Clients')).toContainText(/127\.0\.0\.1\s*[1-9]/, briefly);
    await expect(first('Watchers')).toContainText(`prefix ${prefix} by 127.0.0.1`, briefly);
  });
  await expect(page.locator('main img')).toHaveCount(0);
  await expectAccessible(page);
  await button(page, 'bytes').click();
  await expect(button(page, 'bytes')).toHaveAttribute('aria-pressed', 'true');
  await button(page, '1').click();
  await underLoad((briefly) => expect(first('Prefixes').getByRole('link')).toHaveText('bulk/', briefly));
  watching.abort();
  await drained;
});

test('reports a lost connection, keeps the draft, and recovers by itself', async ({ page }) => {
  await member.put('durable', 'before');
  await open(page, member, 'keys', { key: 'durable' });
  await button(page, 'Edit').click();
  await draft(page).fill('after');

  await member.kill();
  await expect(page.getByText('Connection lost.')).toBeVisible();
  await expect(page.getByRole('banner')).toContainText(/\d s old/);
  await member.start();
  await expect(page.getByText('Connection lost.')).toBeHidden();

  await save(page);
  await expect(region(page, 'Live changes')).toContainText(/durable\s*after/);
});

test('downloads a valid backup of a full store, and disarms the alarm', async ({ page }) => {
  await expect(async () => {
    await expect(member.put('filler', Buffer.alloc(256 << 10))).rejects.toThrow('space exceeded');
  }).toPass({ intervals: [1], timeout: 30_000 });
  const { header } = await member.call('maintenance/status');
  await open(page, member);
  await expect(page.getByRole('alert')).toContainText('Alarm NOSPACE on solo');

  await button(page, 'Download backup').click();
  const [download] = await Promise.all([page.waitForEvent('download'), confirm(page, 'Download')]);
  const file = join(cluster.directory, download.suggestedFilename());
  await download.saveAs(file);
  expect(String(JSON.parse(await jangada('snapshot', 'status', file, '-w', 'json')).revision)).toBe(header.revision);

  await button(page, 'Disarm').click();
  await confirm(page, 'Disarm');
  await expect(region(page, 'Maintenance')).toContainText('None active');
});
