/** What the steps of the `virtual-machine` cases of the `platforms` check share. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Progress } from '../../../../server/process/progress.js';
import { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { until } from '../../../harness/deadlines.js';
import type { DebianServer } from './debian-server.js';

const POLL_MS = 4_000;

/** One way to run Troupe on the machine. */
export interface Setup {
  /** What precedes a container's ID in the name of its systemd scope. */
  readonly scopePrefix: string;
  /** The node agent's unit in system.slice, as a shell word. */
  readonly agentUnit: string;
  /** A script that prints the end of Troupe's log. */
  readonly printLog: string;
  /** In order. The first two install Troupe and create the cluster; the others rely on the pods of earlier steps. */
  readonly steps: Readonly<Record<string, Step>>;
  /** Makes an existing cluster available to kubectl after a boot. */
  readonly resume: Step;
}

export interface StepContext {
  readonly setup: Setup;
  readonly server: DebianServer;
  /** Runs outside the machine, where it is not emulated. */
  readonly k: KubectlSession;
  readonly progress: Progress;
  /** Adds a fact to the check's closing table. */
  readonly note: (fact: string) => void;
}

export type Step = (context: StepContext) => Promise<unknown>;

export const kubectlFor = (server: DebianServer): KubectlSession =>
  new KubectlSession(path.join(server.directory, 'kubeconfig'));

/** Points `kubectlFor` at the forwarded port of the machine's API. */
export async function fetchKubeconfig(server: DebianServer, file = '/etc/troupe/admin.kubeconfig'): Promise<void> {
  const k = kubectlFor(server);
  writeFileSync(k.kubeconfig, await server.run(`cat ${file}`), { mode: 0o600 });
  const cluster = await k.ok('config view -o jsonpath={.clusters[0].name}');
  await k.ok(
    `config set-cluster ${cluster} --server https://127.0.0.1:${server.ports.api} --tls-server-name kubernetes`,
  );
}

/** Like the harness's `until`, but it polls seldom, because each request takes time from the emulated machine. */
export const untilInMachine = <T>(ask: () => Promise<T>, satisfies: (answer: T) => boolean): Promise<T> =>
  until(ask, satisfies, undefined, POLL_MS);

/** Repeats a script in the machine until it prints `expected`. */
export const untilPrints = (server: DebianServer, script: string, expected: string): Promise<string> =>
  untilInMachine(
    () => server.run(script).catch((error: Error) => error.message),
    (output) => output === expected,
  );
