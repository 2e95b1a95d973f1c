import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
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

test('with --status-requires-login, only a user sees the cluster', async ({ page }) => {
  const cluster = new Cluster();
  try {
    const [member] = await cluster.start(['solo'], ['--status-requires-login']);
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
    await member.put('vault/key', 'classified');
    await member.call('auth/role/add', { name: 'reader' });
    await member.call('auth/role/grant', { name: 'reader', perm: { permType: 'READ', key: base64('app/'), range_end: base64('app0') } });
    await member.call('auth/user/add', { name: 'alice', password: 'wonder' });
    await member.call('auth/user/grant', { user: 'alice', role: 'reader' });
    await member.call('auth/user/add', { name: 'bob', password: 'builder' });
    await member.enableAuth();

    await open(page, member, 'keys');
    await signIn(page, 'alice', 'wrong');
    await expect(page.getByRole('alert')).toContainText('authentication failed');
    await expectAccessible(page);
    await signIn(page, 'alice', 'wonder');
    await page.getByRole('link', { name: 'mode' }).click();
    await button(page, 'Edit').click();
    await button(page, 'Save').click();
    await expect(page.getByRole('alert')).toContainText('Not saved: permission denied');

    await open(page, member, 'keys', { prefix: 'vault/', key: 'vault/key' });
    await expect(page.getByRole('alert')).toHaveText([/list.*permission denied/, /read.*permission denied/, /watch.*permission denied/]);
    await open(page, member);
    await expect(button(page, 'Download backup')).toBeDisabled();
    expect(await page.context().cookies()).toEqual([]);
  });

  test('a user without rights sees the cluster and no key', async ({ page }) => {
    await open(page, member);
    await expect(memberRow(page, 'solo')).toContainText('Leader');
    await page.getByRole('link', { name: 'Keys' }).click();
    await signIn(page, 'bob', 'builder');

    await expect(region(page, 'Key list')).toContainText(/You may read: no keys.*permission denied/s);
    await page.getByRole('link', { name: 'Top' }).click();
    await expect(page.getByRole('main')).toContainText('needs a user with the role root');
    await button(page, 'Sign out').click();
    await expect(page.getByRole('heading', { name: 'Sign in' })).toBeVisible();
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
