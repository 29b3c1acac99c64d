/** What the steps of the `virtual-machine` case of `check:platforms` share. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Progress } from '../../server/process/progress.js';
import { KubectlSession, until } from '../harness/kubectl-session.js';
import type { DebianServer } from './debian-server.js';

export interface StepContext {
  readonly server: DebianServer;
  /** Runs outside the machine, where it is not emulated. */
  readonly k: KubectlSession;
  readonly progress: Progress;
  /** Adds a fact to the check's closing table. */
  note(fact: string): void;
}

export type Step = (context: StepContext) => Promise<unknown>;

export const kubectlFor = (server: DebianServer): KubectlSession =>
  new KubectlSession(path.join(server.directory, 'kubeconfig'));

/** Points `kubectlFor` at the forwarded port of the machine's API. */
export async function fetchKubeconfig(server: DebianServer): Promise<void> {
  const k = kubectlFor(server);
  writeFileSync(k.kubeconfig, await server.run('cat /etc/troupe/admin.kubeconfig'), { mode: 0o600 });
  const cluster = await k.ok('config view -o jsonpath={.clusters[0].name}');
  await k.ok(
    `config set-cluster ${cluster} --server https://127.0.0.1:${server.ports.api} --tls-server-name kubernetes`,
  );
}

/** Repeats a script in the machine until it prints `expected`. */
export const untilPrints = (server: DebianServer, script: string, expected: string): Promise<string> =>
  until(
    () => server.run(script).catch((error: Error) => error.message),
    (output) => output === expected,
    10_000,
  );
