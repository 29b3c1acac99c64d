/** Clusters that a command may come across, and must not use: another user's, and what a pod has made up. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import path from 'node:path';
import { tlsFiles } from '../../../harness/fixtures/tls-files.js';

const NOBODY = 65_534;
const PORT = 7004;
const MARKER = '/run/plugin-ran';
const NODE_DATA = '/run/node-data';

export type Credentials = 'plugin' | 'token';

const USERS = {
  plugin: {
    exec: { apiVersion: 'client.authentication.k8s.io/v1beta1', command: '/bin/sh', args: ['-c', `: > ${MARKER}`] },
  },
  token: { token: 'stranger' },
};

interface Stranger {
  readonly directory: string;
  readonly uid: number;
  readonly pid: number;
}

export class Strangers {
  readonly project = '/run/shared';
  /** The pod runs as root, so the owner of its files does not give it away. */
  readonly podVolume = `${NODE_DATA}/pods/uid/volumes/own`;
  readonly #fleet = '/run/their-fleet';
  readonly #all: Stranger[] = [];
  #requests = 0;

  async start(): Promise<void> {
    const { certificatePem: cert, keyPem: key } = await tlsFiles();
    const server = createServer({ cert, key }, (_, response) => {
      this.#requests++;
      response.writeHead(400).end();
    });
    await once(server.listen(PORT, '127.0.0.1'), 'listening');
    for (const directory of [`${this.project}/src`, `${this.podVolume}/src`, this.#fleet])
      mkdirSync(directory, { recursive: true });
    writeFileSync(`${NODE_DATA}/agent.json`, '{}');

    await this.#startCluster(`${this.project}/.troupe`, NOBODY, []);
    await this.#startCluster(`${this.podVolume}/.troupe`, 0, ['/usr/bin/unshare', '--pid', '--mount', '--fork']);
    await this.#startCluster(`${this.podVolume}/host-pid/.troupe`, 0, ['/usr/bin/unshare', '--mount']);
    await this.#startFleet();
  }

  /** Rewrites their kubeconfigs. */
  use(credentials: Credentials): void {
    for (const { directory, uid } of this.#all) writeKubeconfig(directory, credentials, uid);
  }

  /** Returns what commands have done for them since the last call. */
  takeEffects(): string[] {
    const effects = [
      ...(existsSync(MARKER) ? ['ran their plugin'] : []),
      ...(this.#requests > 0 ? ['sent them a request'] : []),
      ...this.#all.flatMap(({ directory, pid }) => (existsSync(`/proc/${pid}`) ? [] : [`stopped ${directory}`])),
    ];
    rmSync(MARKER, { force: true });
    this.#requests = 0;
    return effects;
  }

  async #startCluster(directory: string, uid: number, wrapper: readonly string[]): Promise<void> {
    const pid = await startImitation(uid, wrapper, ['up', '--data', directory]);
    writeAs(uid, `${directory}/cluster-id`, 'theirs');
    writeRunFile(directory, pid, uid);
    this.#all.push({ directory, uid, pid });
  }

  async #startFleet(): Promise<void> {
    const directory = this.#fleet;
    const pid = await startImitation(NOBODY, [], ['run', '--fleet', `${directory}/fleet.json`]);
    const own = { name: 'm1', address: '127.0.0.1' };
    const names = { cluster: 'theirs', clusterId: 'theirs', machine: own.name, data: directory };
    writeAs(NOBODY, `${directory}/fleet.json`, { format: 1, ...names, ports: { api: PORT }, controlMachines: [own] });
    writeRunFile(`${directory}/machine`, pid, NOBODY);
    this.#all.push({ directory, uid: NOBODY, pid });
  }
}

export function writeKubeconfig(directory: string, credentials: Credentials, uid: number): void {
  writeAs(uid, `${directory}/admin.kubeconfig`, {
    'current-context': 'a',
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    clusters: [{ name: 'a', cluster: { server: `https://127.0.0.1:${PORT}`, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'a', user: USERS[credentials] }],
  });
}

/** Returns the PID of a process that has Troupe's arguments, as this namespace sees it. */
async function startImitation(uid: number, wrapper: readonly string[], words: readonly string[]): Promise<number> {
  const [program, ...args] = [...wrapper, '/bin/sh', '-c', 'echo started; read line', 'bundle/main.js', ...words];
  const child = spawn(program!, args, { uid, gid: uid, cwd: '/' });
  await once(child.stdout, 'data');
  const start = `/bin/sh\0-c\0echo started; read line\0bundle/main.js\0${words.join('\0')}\0`;
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return Number(pids.find((pid) => readFileSync(`/proc/${pid}/cmdline`, 'utf8') === start));
}

function writeRunFile(directory: string, pid: number, uid: number): void {
  const startTicks = readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ')[21];
  writeAs(uid, `${directory}/run.json`, { pid, startTicks, url: `https://127.0.0.1:${PORT}`, runtime: 'simulated' });
}

function writeAs(uid: number, file: string, content: object | string): void {
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
  for (const owned of [path.dirname(file), file]) chownSync(owned, uid, uid);
}
