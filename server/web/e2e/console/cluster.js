// Starts real members on free loopback ports, from the archive that ./check provides or else through ./jangada.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect } from '@playwright/test';

const INSTALLATION = process.env.JANGADA_TEST_INSTALLATION;
const LAUNCHER = INSTALLATION ? join(INSTALLATION, 'bin/jangada') : fileURLToPath(new URL('../../../../jangada', import.meta.url));
// These JVMs end before C2 would pay off.
const QUICK_START = '-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining';
const ENVIRONMENT = { JANGADA_JAVA_OPTS: QUICK_START, ...process.env, JANGADA_NO_BUILD: '1' };

/** Runs a command of ./jangada, and returns its output. */
export async function jangada(...words) {
  return (await promisify(execFile)(LAUNCHER, words, { env: ENVIRONMENT })).stdout;
}

export const base64 = (data) => Buffer.from(data).toString('base64');

async function freePorts(count) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => server.address().port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}

class Member {
  flags = [];
  token = '';
  #process;

  constructor(name, url, peerUrl, dataDirectory) {
    Object.assign(this, { name, url, peerUrl, dataDirectory });
  }

  /** Resolves when the member is ready, which needs a quorum. */
  start(...moreFlags) {
    this.#process = spawn(LAUNCHER, [
      'server', `--name=${this.name}`, `--data-dir=${this.dataDirectory}`, '--bcrypt-cost=4',
      `--listen-client-urls=${this.url}`, `--advertise-client-urls=${this.url}`,
      `--listen-peer-urls=${this.peerUrl}`, `--initial-advertise-peer-urls=${this.peerUrl}`, ...this.flags, ...moreFlags,
    ], { env: ENVIRONMENT, stdio: ['ignore', 'pipe', 'pipe'] });
    let log = '';
    return new Promise((resolve, reject) => {
      for (const output of [this.#process.stdout, this.#process.stderr]) {
        output.on('data', (text) => (log += text).includes('ready to serve client requests') && resolve());
      }
      this.#process.on('close', () => reject(new Error(`${this.name} exited:\n${log}`)));
    });
  }

  async kill(signal = 'SIGKILL') {
    if (this.#process?.kill(signal)) await once(this.#process, 'exit');
  }

  /** Calls the JSON gateway, as another client would. */
  async call(path, request = {}) {
    const response = await fetch(`${this.url}/v3/${path}`, { method: 'POST', body: JSON.stringify(request), headers: this.token ? { authorization: this.token } : {} });
    const body = await response.json();
    if (!response.ok) throw new Error(`${path}: ${body.message}`);
    return body;
  }

  put(key, value, lease) {
    return this.call('kv/put', { key: base64(key), value: base64(value), lease });
  }

  /** Returns the key with its value as a Buffer, or undefined. */
  async get(key) {
    const pair = (await this.call('kv/range', { key: base64(key) })).kvs?.[0];
    return pair && { ...pair, value: Buffer.from(pair.value ?? '', 'base64') };
  }

  async enableAuth() {
    await this.call('auth/user/add', { name: 'root', password: 'secret' });
    await this.call('auth/user/grant', { user: 'root', role: 'root' });
    await this.call('auth/enable');
    this.token = (await this.call('auth/authenticate', { name: 'root', password: 'secret' })).token;
  }
}

export class Cluster {
  directory = mkdtempSync(join(tmpdir(), 'jangada-console-'));
  members = [];

  /** Gives the members their addresses and flags, and starts none. */
  async prepare(names, flags = [], scheme = 'http') {
    await this.#plan(names, scheme);
    for (const member of this.members) member.flags = [this.#initialCluster(), ...flags];
    return this.members;
  }

  async start(names, flags, scheme) {
    await this.prepare(names, flags, scheme);
    await Promise.all(this.members.map((member) => member.start()));
    return this.members;
  }

  async addLearner(name) {
    const leader = await this.leader();
    const [learner] = await this.#plan([name], 'http');
    // A cluster refuses new members until all have been connected for some seconds.
    await expect(() => leader.call('cluster/member/add', { peerURLs: [learner.peerUrl], isLearner: true })).toPass({ intervals: [250], timeout: 30_000 });
    learner.flags = [this.#initialCluster(), '--initial-cluster-state=existing'];
    await learner.start();
    return learner;
  }

  /** Waits until one of the members says that it leads. */
  async leader() {
    let leader;
    await expect.poll(async () => {
      const statuses = await Promise.all(this.members.map((member) => member.call('maintenance/status').catch(() => undefined)));
      return (leader = this.members[statuses.findIndex((status) => status && status.leader === status.header.member_id)]);
    }).toBeDefined();
    return leader;
  }

  async stop() {
    await Promise.all(this.members.map((member) => member.kill()));
    rmSync(this.directory, { recursive: true, force: true });
  }

  async #plan(names, scheme) {
    const ports = await freePorts(2 * names.length);
    const url = () => `${scheme}://127.0.0.1:${ports.pop()}`;
    const planned = names.map((name, index) => new Member(name, url(), url(), join(this.directory, `member${this.members.length + index}`)));
    this.members.push(...planned);
    return planned;
  }

  #initialCluster() {
    return `--initial-cluster=${this.members.map((member) => `${member.name}=${member.peerUrl}`).join(',')}`;
  }
}
