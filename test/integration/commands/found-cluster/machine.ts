/**
 * Lays out clusters in a private /run and /etc. Each has the real files, a process that waits, and an API server that
 * records requests and rejects them.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import path from 'node:path';
import { FLEET_FILE } from '../../../../schemas/fleet/machines.js';
import { encodeJoinToken } from '../../../../schemas/fleet/join-token.js';
import { runningCluster } from '../../../../server/process/run-file.js';
import { tlsFiles } from '../../../harness/fixtures/tls-files.js';
import { directoryOf } from '../../../harness/releases/release.js';
import { root } from '../../../harness/source-rules.js';
import type { ClusterName } from './decisions.js';
import type { Situation } from './expected-outcome.js';

const HOME = '/run/home';
const DIRECTORIES = { project: `${HOME}/shop`, below: `${HOME}/shop/src/web`, elsewhere: `${HOME}/other` };
const DATA = `${DIRECTORIES.project}/.troupe`;
const FLEET_DIRECTORY = path.dirname(FLEET_FILE);
const FLEET_DATA = '/run/fleet-data';
const OUTPUT = '/run/output';
const PORTS: Record<ClusterName, number> = { up: 7001, fleet: 7002, remote: 7003 };
const KUBECONFIGS = {
  up: `${DATA}/admin.kubeconfig`,
  missing: `${DATA}/admin.kubeconfig`,
  fleet: `${FLEET_DIRECTORY}/admin.kubeconfig`,
  remote: `${HOME}/remote.kubeconfig`,
};

function write(file: string, content: object | string, mode = 0o600): string {
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content), { mode });
  return file;
}

function writeKubeconfig(name: ClusterName, token: string): void {
  const cluster = { server: `https://127.0.0.1:${PORTS[name]}`, 'insecure-skip-tls-verify': true };
  write(KUBECONFIGS[name], {
    'current-context': 'a',
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    clusters: [{ name: 'a', cluster }],
    users: [{ name: 'a', user: { token } }],
  });
}

/** In /proc, it looks like this command of Troupe. */
function startStandIn(command: string, runDirectory: string): ChildProcess {
  const child = spawn('/bin/sh', ['-c', 'read line', 'cli/main.js', command], { cwd: DIRECTORIES.project });
  // `spawn` may return just before the kernel shows the new arguments.
  while (!readFileSync(`/proc/${child.pid}/cmdline`, 'utf8').includes('read line'));
  const startTicks = readFileSync(`/proc/${child.pid}/stat`, 'utf8').split(' ')[21];
  write(`${runDirectory}/run.json`, { pid: child.pid, startTicks, url: 'http://127.0.0.1:1', runtime: 'simulated' });
  return child;
}

export class Machine {
  /** The values of the words in capitals in a decision's lines. */
  readonly inputs: Readonly<Record<string, string>>;
  /** Called for each request of the current command. */
  onRequest: (cluster: ClusterName) => void = () => {};
  #processes: ChildProcess[] = [];
  #clusters: Situation['clusters'] = [];
  /** It is the kubeconfigs' token, because a command that has failed may still have requests under way. */
  #run = 0;

  constructor() {
    for (const directory of Object.values(DIRECTORIES)) mkdirSync(directory, { recursive: true });
    execFileSync('tar', ['-xzf', path.join(directoryOf('5b83b8b'), 'embedded.tar.gz'), '-C', '/run']);
    execFileSync('tar', ['-czf', '/run/backup', '-C', '/run/data', 'cluster-id', 'store/data.mdb']);
    const examples = path.join(root, 'deploy', 'examples');
    const secrets = { id: '0'.repeat(12), secret: '0'.repeat(32), authority: '0'.repeat(64) };
    const token = { isControl: false, isReplacing: false, isMember: true, untilMs: 0, places: ['127.0.0.1:1'] };
    this.inputs = {
      BACKUP: '/run/backup',
      COMPOSE: write('/run/compose.yaml', { services: { web: { image: 'web' } } }),
      EXPERIMENT: `${examples}/experiment.yaml`,
      EXTENSION: `${examples}/extensions/require-owner.ts`,
      HELM: write('/run/helm', '#!/bin/sh\necho v4.2.0\n', 0o755),
      MANIFEST: `${examples}/hello.yaml`,
      OUTPUT,
      TOKEN: encodeJoinToken({ ...token, ...secrets }),
    };
  }

  async listen(): Promise<void> {
    const { certificatePem: cert, keyPem: key } = await tlsFiles();
    for (const [name, port] of Object.entries(PORTS)) {
      const server = createServer({ cert, key }, ({ headers }, response) => {
        if (headers.authorization === `Bearer ${this.#run}`) this.onRequest(name as ClusterName);
        response.writeHead(400, { 'content-type': 'application/json' });
        response.end(JSON.stringify({ kind: 'Status', code: 400, reason: 'BadRequest', message: 'recorded' }));
      });
      await once(server.listen(port, '127.0.0.1'), 'listening');
    }
  }

  /** Also repairs what the last command did. */
  enter({ clusters, directory, kubeconfig }: Situation): void {
    if (clusters !== this.#clusters || this.stoppedClusters().length > 0) this.#start(clusters);
    this.#run++;
    for (const name of [...clusters, 'remote'] as const) writeKubeconfig(name, String(this.#run));
    rmSync(OUTPUT, { recursive: true, force: true });
    process.chdir(DIRECTORIES[directory]);
    if (kubeconfig) process.env['KUBECONFIG'] = KUBECONFIGS[kubeconfig];
    else delete process.env['KUBECONFIG'];
  }

  /** Those that were stopped or deleted since `enter`. */
  stoppedClusters(): ClusterName[] {
    const runDirectories = { up: DATA, fleet: `${FLEET_DATA}/machine` };
    return this.#clusters.filter((name) => !runningCluster(runDirectories[name]) || !existsSync(KUBECONFIGS[name]));
  }

  /** The clusters that a text names. */
  namesIn(text: string): ClusterName[] {
    const patterns: Record<ClusterName, RegExp> = {
      up: process.cwd() === DIRECTORIES.project ? /\.troupe|:7001/ : /shop\/\.troupe|:7001/,
      fleet: /\/etc\/troupe|fleet-data|fleet-m1|:7002/,
      remote: /remote\.kubeconfig|:7003/,
    };
    return (['up', 'fleet', 'remote'] as const).filter((name) => patterns[name].test(text));
  }

  #start(clusters: Situation['clusters']): void {
    for (const child of this.#processes) child.kill('SIGKILL');
    for (const directory of [DATA, FLEET_DIRECTORY, FLEET_DATA]) rmSync(directory, { recursive: true, force: true });
    this.#processes = clusters.map((name) => (name === 'up' ? startSingleNode() : startFleet()));
    this.#clusters = clusters;
  }
}

function startSingleNode(): ChildProcess {
  write(`${DATA}/cluster-id`, readFileSync('/run/data/cluster-id', 'utf8'));
  write(`${DATA}/machine.json`, { runtime: 'simulated' });
  mkdirSync(`${DATA}/store`);
  copyFileSync('/run/data/store/data.mdb', `${DATA}/store/data.mdb`);
  return startStandIn('up', DATA);
}

/** It has no keys, so a command that would connect to its Redis fails and names a file. */
function startFleet(): ChildProcess {
  const own = { name: 'fleet-m1', address: '127.0.0.1' };
  const names = { cluster: 'troupe', clusterId: 'id', machine: own.name, data: FLEET_DATA };
  write(FLEET_FILE, { format: 1, ...names, ports: { api: PORTS.fleet }, controlMachines: [own] });
  write(`${FLEET_DIRECTORY}/made.json`, { packages: [], users: [], folders: [FLEET_DATA], units: [] });
  write(`${FLEET_DATA}/node/machine.json`, { runtime: 'docker' });
  // A file in place of this directory ends a restart once the process has stopped.
  write(`${FLEET_DATA}/programs`, '');
  return startStandIn('run', `${FLEET_DATA}/machine`);
}
