// Exercises a cluster with the Node.js client etcd3 and checks each response.
// Arguments: the directory where the client is installed, then the endpoints.
'use strict';

const assert = require('node:assert/strict');
const { once } = require('node:events');
const path = require('node:path');

const [folder, ...hosts] = process.argv.slice(2);
const { Etcd3 } = require(path.join(folder, 'node_modules', 'etcd3'));

async function keys(client) {
  await client.put('a').value('1');
  assert.equal(await client.get('a').string(), '1');
  assert.equal(await client.get('none').string(), null);
  await client.put('p/1').value('x');
  await client.put('p/2').value('y');
  assert.deepEqual(await client.getAll().prefix('p/').strings(), { 'p/1': 'x', 'p/2': 'y' });
  assert.deepEqual(await client.getAll().prefix('p/').sort('Key', 'Descend').limit(1).keys(), ['p/2']);
  assert.equal(await client.namespace('p/').get('1').string(), 'x');
  assert.equal((await client.delete().prefix('p/')).deleted, '2');
}

async function transactions(client) {
  const done = await client
    .if('a', 'Value', '==', '1')
    .and('none', 'Create', '==', 0)
    .then(client.put('a').value('2'), client.get('a'))
    .else(client.delete().key('a'))
    .commit();
  assert.equal(done.succeeded, true);
  assert.equal(done.responses[1].response_range.kvs[0].value.toString(), '2');
}

async function leases(client) {
  const lease = client.lease(30);
  await lease.put('leased').value('x');
  assert.equal((await client.leaseClient.leaseTimeToLive({ ID: await lease.grant(), keys: true })).keys.length, 1);
  await lease.keepaliveOnce();
  await lease.revoke();
  assert.equal(await client.get('leased').exists(), false);
}

async function watches(client) {
  const watcher = await client.watch().prefix('w/').create();
  const put = once(watcher, 'put');
  await client.put('w/1').value('x');
  assert.equal((await put)[0].value.toString(), 'x');
  const gone = once(watcher, 'delete');
  await client.delete().key('w/1');
  assert.equal((await gone)[0].key.toString(), 'w/1');
  await watcher.cancel();
}

async function locksAndElections(client) {
  const lock = await client.lock('lock').ttl(20).acquire();
  await assert.rejects(client.lock('lock').ttl(20).acquire());
  await lock.release();
  await client.lock('lock').do(async () => {});

  const election = client.election('boss', 20);
  const campaign = election.campaign('one');
  await once(campaign, 'elected');
  assert.equal(await election.leader(), 'one');
  await campaign.resign();
}

async function users(client) {
  const role = client.role('reader');
  await role.create();
  await role.grant({ permission: 'Read', range: client.range({ prefix: 'app/' }) });
  assert.equal((await role.permissions()).length, 1);
  const user = client.user('ana');
  await user.create('password');
  await user.addRole('reader');
  assert.deepEqual((await user.roles()).map(one => one.name), ['reader']);
  await user.delete();
  await role.delete();
}

async function main() {
  const client = new Etcd3({ hosts });
  await keys(client);
  await transactions(client);
  await leases(client);
  await watches(client);
  await locksAndElections(client);
  await users(client);
  assert.equal((await client.maintenance.status()).version.startsWith('3.'), true);
  client.close();
  console.log('all is as it should be');
}

main().catch(failure => {
  console.error(failure);
  process.exit(1);
});
