/** `troupe federation demo`: runs a hub and three members as child processes, with an application across them. */
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { assessWorkload } from '../../../health/workload-health.js';
import { isHealthy } from '../../../health/assessment.js';
import { Pending, waitFor } from '../../../client/wait-for.js';
import { awaitProgram } from '../../../runtime/programs/await-program.js';
import { type Child, startProgram } from '../../../runtime/programs/start-program.js';
import type { HttpMemberApi } from '../../../features/federation/member-agent/transport/http-member-api.js';
import { commandLine } from '../../../server/process/command-line.js';
import { Progress } from '../../../server/process/progress.js';
import { onStopSignal } from '../../../server/process/stop-signals.js';
import { demoDeployment, demoObjects, REGIONS } from './demo-objects.js';
import { joinFederation } from './join.js';
import { withCluster } from './open-cluster.js';
import { readReport } from './status.js';
import { statusLines } from './status-view.js';
import { createToken } from './token.js';
import { stdout } from '../../../server/process/terminal.js';
import { shellWord } from '../../../schemas/text/shell-word.js';

const ROLLOUT_MS = 120_000;
const POLL_MS = 250;

class DemoClusters {
  readonly processes = new Map<string, Child>();
  #stopped: Promise<void> | undefined;

  constructor(readonly directory: string) {}

  kubeconfig(name: string): string {
    return path.join(this.directory, name, 'admin.kubeconfig');
  }

  get isStopping(): boolean {
    return this.#stopped !== undefined;
  }

  start(name: string): Promise<void> {
    const flags = [
      '--data',
      path.join(this.directory, name),
      '--api',
      '127.0.0.1:0',
      '--runtime',
      'simulated',
      '--nodes',
      '2',
    ];
    const args = [...process.execArgv, process.argv[1]!, 'up', ...flags, '--no-dashboard'];
    const child = startProgram(process.execPath, args, { stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
    this.processes.set(name, child);
    return new Promise((resolve, reject) => {
      child.once('message', () => resolve());
      void awaitProgram(child).then(({ stderr, error }) =>
        reject(error ?? new Error(`failed to start the cluster ${name}: ${stderr.trim().split('\n').at(-1)}`)),
      );
    });
  }

  /** Idempotent. */
  stop(): Promise<void> {
    return (this.#stopped ??= this.#stop());
  }

  async #stop(): Promise<void> {
    const running = [...this.processes.values()].filter(
      ({ exitCode, signalCode }) => exitCode === null && signalCode === null,
    );
    // The clusters have no containers and their data is deleted, and one may have been paused.
    await Promise.all(running.filter((child) => child.kill('SIGKILL')).map((child) => once(child, 'exit')));
    await rm(this.directory, { recursive: true, force: true });
  }
}

async function deploy(api: HttpMemberApi): Promise<void> {
  for (const object of demoObjects) await api.apply(object);
  const timeoutMessage = (): string => "the demo's Deployment did not become available";
  await waitFor({ deadlineMs: ROLLOUT_MS, intervalMs: POLL_MS, timeoutMessage }, async () => {
    const deployment = await api.get(demoDeployment);
    return (deployment !== undefined && isHealthy(assessWorkload(deployment))) || new Pending();
  });
}

async function setUp(clusters: DemoClusters, progress: Progress): Promise<void> {
  const hub = { kubeconfig: clusters.kubeconfig('hub') };
  await progress.step('Starting a hub and three clusters', () =>
    Promise.all(['hub', ...REGIONS].map((name) => clusters.start(name))),
  );
  const join = async (name: string) => {
    const { token } = await createToken({ ...hub, name, label: [`region=${name}`], hours: 1 });
    await joinFederation(token, { kubeconfig: clusters.kubeconfig(name) }, { print() {} });
  };
  await progress.step('Joining them to the hub', () => Promise.all(REGIONS.map(join)));
  await progress.step('Dividing a Deployment among them', () => withCluster(hub, deploy));
  const { report, url } = await withCluster(hub, async (api, url) => ({ report: await readReport(api), url }));
  const status = statusLines(report!, Date.now());
  const { pid } = clusters.processes.get(REGIONS[0]!)!;
  stdout.write(`
${status.join('\n')}

Try it in another terminal:

  export KUBECONFIG=${shellWord(hub.kubeconfig)}
  ${commandLine('k', ['get', 'pods', '-n', 'shop'])}
  ${commandLine('k', ['scale', 'deployment/web', '--replicas', '12', '-n', 'shop'])}
  ${commandLine('explain-placement', ['deployment/web', '-n', 'shop'])}
  ${commandLine('dashboard')}
  kubectl --server ${url}/clusters/${REGIONS[1]} get nodes

Lose ${REGIONS[0]}. Its replicas fail over after a minute, and return with it:

  kill -STOP ${pid}
  ${commandLine('federation', ['status'])}
  kill -CONT ${pid}

Ctrl-C stops the demo and deletes its data.
`);
}

export async function runDemo(): Promise<void> {
  const clusters = new DemoClusters(await mkdtemp(path.join(tmpdir(), 'troupe-federation-')));
  const stop = () => clusters.stop().then(() => process.exit(0));
  onStopSignal(stop);
  process.once('SIGHUP', () => void stop());
  try {
    await setUp(clusters, new Progress());
    await once(clusters.processes.get('hub')!, 'exit');
    throw new Error("the demo's hub has stopped");
  } catch (error) {
    const isWanted = clusters.isStopping;
    await clusters.stop();
    if (!isWanted) throw error;
  }
}
