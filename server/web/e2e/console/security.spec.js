import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { chromium } from '@playwright/test';
import { base64, Cluster, jangada } from './cluster.js';
import { button, confirm, expect, expectAccessible, memberRow, open, region, signIn, test, watchForProblems } from './fixtures.js';

/** Opens a page of another origin, from a server of this test. */
async function openOtherSite(context) {
  const server = createServer((_, response) => response.setHeader('content-type', 'text/html').end('<title>Other site</title>')).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const page = await context.newPage();
  await page.goto(`http://127.0.0.1:${server.address().port}/`).finally(() => server.close());
  return page;
}

/** Tries to write a key through the console's route, with and without the header that needs a preflight. */
async function expectCrossSiteWriteRefused(otherSite, member) {
  const url = `${member.url}/console/api/kv/txn`;
  const body = JSON.stringify({ success: [{ request_put: { key: base64('forged') } }] });
  const send = (options) => otherSite.evaluate(([url, options]) => fetch(url, options).then(() => 'responded', () => 'refused'),
    [url, { method: 'POST', body, credentials: 'include', ...options }]);
  expect(await send({ headers: { 'jangada-console': '1' } })).toBe('refused');
  expect(await send({ mode: 'no-cors' })).toBe('refused');
}

test('a page of another site changes no key, also after DNS rebinding', async ({ launchOptions }) => {
  const cluster = new Cluster();
  const browser = await chromium.launch({ ...launchOptions, args: [...launchOptions.args, '--host-resolver-rules=MAP *.example 127.0.0.1'] });
  try {
    const [member] = await cluster.start(['solo']);
    await member.put('precious', 'value');
    const body = JSON.stringify({ key: 'AA==', range_end: 'AA==' });
    const otherSite = await openOtherSite(browser);
    await otherSite.evaluate(([url, body]) => fetch(url, { method: 'POST', mode: 'no-cors', body }).then(() => {}, () => {}), [`${member.url}/v3/kv/deleterange`, body]);
    const socket = await otherSite.evaluate((url) => new Promise((resolve) => {
      Object.assign(new WebSocket(url), { onopen: () => resolve('open'), onerror: () => resolve('refused') });
    }), `${member.url.replace('http', 'ws')}/v3/watch`);
    expect(socket).toBe('refused');

    // The refusal is a page of the foreign origin, as the site's own page would be before its name changed its address.
    const rebound = await browser.newPage();
    const foreign = (url) => url.replace('127.0.0.1', 'rebound.example');
    expect((await rebound.goto(`${foreign(member.peerUrl)}/members`)).status()).toBe(421);
    expect((await rebound.goto(`${foreign(member.url)}/console`)).status()).toBe(421);
    const statuses = await rebound.evaluate((body) => Promise.all([
      fetch('/v3/kv/deleterange', { method: 'POST', body, headers: { 'x-forwarded-for': '192.0.2.1' } }),
      fetch('/metrics', { referrerPolicy: 'no-referrer', headers: { 'x-forwarded-for': '192.0.2.1' } }),
    ].map(async (response) => (await response).status)), body);
    expect(statuses).toEqual([421, 421]);
    expect(await member.get('precious')).toBeDefined();

    await otherSite.evaluate((href) => location.assign(href), `${member.url}/console`);
    await expect(memberRow(otherSite, 'solo')).toContainText('Leader');
  } finally {
    await browser.close();
    await cluster.stop();
  }
});

test('only a user sees the cluster', async ({ page }) => {
  const cluster = new Cluster();
  try {
    const [member] = await cluster.start(['solo']);
    await member.call('auth/user/add', { name: 'alice', password: 'wonder' });
    await member.enableAuth();

    await open(page, member);
    await expect(page.getByText('This console needs a user')).toBeVisible();
    await signIn(page, 'alice', 'wonder');
    await expect(page.getByText('View of')).toBeVisible();

    await member.call('auth/user/delete', { name: 'alice' });
    await expect(page.getByRole('alert')).toContainText('Your login has expired');
    await expect(page.getByText('solo')).toHaveCount(0);
  } finally {
    await cluster.stop();
  }
});

test.describe('with passwords', () => {
  test.describe.configure({ mode: 'serial' });
  let cluster;
  let member;
  test.beforeAll(async () => {
    cluster = new Cluster();
    [member] = await cluster.start(['solo']);
  });
  test.afterAll(() => cluster.stop());

  test('another site can neither call nor frame the console', async ({ context }) => {
    const otherSite = await openOtherSite(context);
    await expectCrossSiteWriteRefused(otherSite, member);
    expect(await member.get('forged')).toBeUndefined();

    const refusal = otherSite.waitForEvent('requestfailed', (request) => request.url().endsWith('/console'));
    await otherSite.evaluate((src) => document.body.append(Object.assign(document.createElement('iframe'), { src })), `${member.url}/console`);
    expect((await refusal).failure().errorText).toBe('net::ERR_BLOCKED_BY_RESPONSE');
  });

  test('a user browses only the permitted prefix, and can change nothing else', async ({ page }) => {
    await member.put('app/mode', 'fast');
    await member.put('app/owner', 'root');
    await member.put('vault/key', 'classified');
    await member.call('auth/role/add', { name: 'reader' });
    await member.call('auth/role/grant', { name: 'reader', perm: { permType: 'READ', key: base64('app/'), range_end: base64('app0') } });
    await member.call('auth/role/add', { name: 'operator' });
    await member.call('auth/role/grant', { name: 'operator', perm: { permType: 'WRITE', key: base64('app/mode') } });
    await member.call('auth/role/add', { name: 'auditor' });
    await member.call('auth/role/grant', { name: 'auditor', perm: { permType: 'READ', key: base64('vault/key') } });
    await member.call('auth/user/add', { name: 'carol', password: 'singer' });
    for (const role of ['reader', 'auditor']) await member.call('auth/user/grant', { user: 'carol', role });
    await member.call('auth/user/add', { name: 'alice', password: 'wonder' });
    for (const role of ['reader', 'operator']) await member.call('auth/user/grant', { user: 'alice', role });
    await member.call('auth/user/add', { name: 'bob', password: 'builder' });
    await member.enableAuth();

    await open(page, member, 'keys');
    await signIn(page, 'alice', 'wrong');
    await expect(page.getByRole('alert')).toContainText('authentication failed');
    await expectAccessible(page);
    await signIn(page, 'alice', 'wonder');
    await page.getByRole('link', { name: 'mode' }).click();
    await expect(button(page, 'Edit')).toBeVisible();
    await page.getByRole('link', { name: 'owner' }).click();
    await expect(region(page, 'Key')).toContainText('Read-only: you have no write permission');
    await expect(button(page, 'Edit')).toHaveCount(0);

    await open(page, member, 'keys', { prefix: 'vault/', key: 'vault/key' });
    await expect(page.getByRole('alert')).toHaveText([/list.*permission denied/, /read.*permission denied/, /watch.*permission denied/]);
    await open(page, member);
    await expect(button(page, 'Download backup')).toBeDisabled();
    expect(await page.context().cookies()).toEqual([]);
  });

  test('a reader finds every readable range under "All keys", and is offered no change', async ({ page }) => {
    await member.put('vault/key', 'renewed');
    await open(page, member, 'keys');
    await signIn(page, 'carol', 'singer');
    const entries = region(page, 'Key list').getByRole('cell').getByRole('link');
    await expect(entries).toHaveText(['vault/key', 'app/']);
    await entries.getByText('app/').click();
    await expect(entries).toHaveText(['mode', 'owner']);
    await page.getByRole('link', { name: 'All keys' }).click();
    await entries.getByText('vault/key').click();

    await expect(region(page, 'History')).toContainText(/renewed.*classified/s);
    await expect(page.getByRole('button', { name: /Edit|Delete|New key|Restore/ })).toHaveCount(0);
    await expect(page.getByRole('alert')).toHaveCount(0);
  });

  test('a user without rights sees the cluster and no key', async ({ page }) => {
    await open(page, member);
    await signIn(page, 'bob', 'builder');
    await expect(memberRow(page, 'solo')).toContainText('Leader');
    await page.getByRole('link', { name: 'Keys' }).click();

    await expect(region(page, 'Key list')).toContainText(/You may read: no keys.*permission denied/s);
    await page.getByRole('link', { name: 'Top' }).click();
    await expect(page.getByRole('main')).toContainText('needs a user with the role root');
    await button(page, 'Sign out').click();
    await expect(page.getByRole('heading', { name: 'Sign in' })).toBeVisible();
  });

  const tokenOf = (page) => page.evaluate(() => sessionStorage.getItem('jangada-token'));
  const statusWith = async (authorization) => (
    (await fetch(`${member.url}/console/api/state`, { method: 'POST', headers: { 'jangada-console': '1', authorization } })).status);

  async function leaveDraft(page) {
    await open(page, member, 'keys', { key: 'app/mode' });
    await signIn(page, 'alice', 'wonder');
    await button(page, 'Edit').click();
    await page.getByLabel('New value').fill('unsaved');
  }

  async function expectNoDraft(page) {
    await expect(page.getByText('View of')).toBeVisible();
    expect(page.url()).not.toContain('mode');
    await open(page, member, 'keys', { key: 'app/mode' });
    await expect(button(page, 'Edit')).toBeVisible();
    await expect(page.getByLabel('New value')).toHaveCount(0);
  }

  test('signing out ends the login at the member, and leaves nothing in the tab', async ({ page }) => {
    await leaveDraft(page);
    await page.getByRole('link', { name: 'Leases' }).click();
    const token = await tokenOf(page);
    expect(await statusWith(token)).toBe(200);
    const prompts = [];
    page.on('dialog', (dialog) => prompts.push(dialog.type()));

    await button(page, 'Sign out').click();
    await expect(page.getByRole('heading', { name: 'Sign in' })).toBeVisible();
    expect(prompts).toEqual([]);
    expect(await statusWith(token)).toBe(401);
    expect(await page.evaluate(() => sessionStorage.length + localStorage.length)).toBe(0);
    await page.goBack();
    await expect(page).toHaveURL(`${member.url}/console`);
    await signIn(page, 'root', 'secret');
    await expectNoDraft(page);
  });

  test('a sign-out that does not reach the member is repeated', async ({ page }) => {
    await leaveDraft(page);
    const token = await tokenOf(page);
    await page.route('**/sign-out', (route) => route.abort());
    await button(page, 'Sign out').click();
    await expect(page.getByRole('alert')).toContainText('has not confirmed');
    expect(await page.evaluate(() => JSON.stringify(sessionStorage))).not.toContain(token.split(':').at(-1));

    await page.unroute('**/sign-out');
    await expect(page.getByRole('alert')).toHaveCount(0);
    expect(await statusWith(token)).toBe(401);
  });

  test('after an expired login, another user finds nothing of the last one', async ({ page }) => {
    await leaveDraft(page);
    await open(page, member, 'keys', { prefix: 'app/' });
    await page.getByRole('link', { name: 'mode' }).click();
    await member.call('auth/user/changepw', { name: 'alice', password: 'wonder' });
    await expect(page.getByText('Your login has expired')).toBeVisible();
    await signIn(page, 'root', 'secret');
    await expectNoDraft(page);
  });

  test('an expired login closes its dialog', async ({ page }) => {
    await open(page, member, 'keys', { key: 'app/mode' });
    await signIn(page, 'alice', 'wonder');
    await button(page, 'Delete').click();
    await expect(page.getByRole('dialog')).toBeVisible();
    await member.call('auth/user/changepw', { name: 'alice', password: 'wonder' });
    await expect(page.getByRole('dialog')).toHaveCount(0);
  });

  test('an expired login asks for a new one, and keeps the draft', async ({ page }) => {
    await open(page, member, 'keys', { key: 'app/mode' });
    await signIn(page, 'root', 'secret');
    await button(page, 'Edit').click();
    await page.getByLabel('New value').fill('slow');

    await member.call('auth/user/changepw', { name: 'root', password: 'changed' });
    await expect(page.getByText('Your login has expired')).toBeVisible();
    await signIn(page, 'root', 'changed');
    await button(page, 'Save').click();
    await expect(page.getByRole('group', { name: 'Value', exact: true })).toHaveText('slow');
  });

  test('without the gateway, only the cluster view remains', async ({ page }) => {
    await member.kill();
    await member.start('--enable-grpc-gateway=false');
    await open(page, member);
    await signIn(page, 'bob', 'builder');

    await expect(memberRow(page, 'solo')).toContainText('Leader');
    await page.getByRole('link', { name: 'Keys' }).click();
    await expect(page.getByRole('main')).toContainText('shows only the cluster view');
  });
});

test('the certificate is a login only with --console-cert-login, and never for another site', async ({ browser }) => {
  const cluster = new Cluster();
  const file = (name) => join(cluster.directory, 'certs', name);
  try {
    await jangada('certificates', file(''), '--member', '127.0.0.1', '--client', 'root');
    const tls = ['--', '--peer-'].flatMap((side) => (
      [`${side}cert-file=${file('127.0.0.1.crt')}`, `${side}key-file=${file('127.0.0.1.key')}`, `${side}trusted-ca-file=${file('ca.crt')}`]));
    const [member] = await cluster.start(['solo'], ['--secure', ...tls], 'https');
    const context = await browser.newContext({
      ignoreHTTPSErrors: true,
      clientCertificates: [{ origin: member.url, certPath: file('root.crt'), keyPath: file('root.key') }],
    });
    const page = await context.newPage();
    const problems = await watchForProblems(page);
    await open(page, member);
    await expect(page.getByRole('main')).toContainText(/permission denied.*--console-cert-login/s);

    await member.kill();
    await member.start('--console-cert-login');
    await expectCrossSiteWriteRefused(await openOtherSite(context), member);
    await open(page, member, 'keys', { key: 'forged' });
    await expect(region(page, 'Key')).toContainText('This key does not exist');
    await button(page, 'Create').click();
    await button(page, 'Save').click();
    await button(page, 'Delete').click();
    await confirm(page, 'Delete');
    expect(problems).toEqual([]);
    await context.close();
  } finally {
    await cluster.stop();
  }
});
