/** Shared helpers for the scenarios, which run operator commands on bare lab machines. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { ClusterClient } from '../../../client/cluster-client.js';
import { sharedApiAddress, sharedStoreAddress } from '../../../tools/lab/addresses.js';
import type { BareLab } from '../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../tools/lab/lab-machine.js';
import type { Progress } from '../../../server/process/progress.js';
import { eventually, waitFor } from '../deadlines.js';
import { mustRunOn, parseJoinToken, runOn } from './machine-commands.js';

/** Rejects if a check fails. */
export type Scenario = (lab: BareLab, progress: Progress) => Promise<void>;

export const simulated = ['--runtime', 'simulated'];
const PATIENCE = { withinMs: 90_000, everyMs: 500 };

/**
 * Waits until the cluster has exactly these machines and all their nodes are ready. Entries look like `m1 control` or
 * `m2 pods`.
 */
export async function sees(machine: LabMachine, wanted: readonly string[]): Promise<void> {
  const assertSeen = async (): Promise<void> => {
    const { stdout } = await runOn(machine, 'machines', '-o', 'json');
    const rows: readonly { name: string; role: string; node: string }[] = stdout === '' ? [] : JSON.parse(stdout);
    const seen = rows.map(({ name, role, node }) => (node === 'Ready' ? `${name} ${role}` : `${name} ${role} ${node}`));
    assert.deepEqual(seen, wanted);
  };
  await eventually(assertSeen, PATIENCE);
}

/** Creates three control-plane nodes, with virtual IPs unless the network is a cloud's. */
export async function createThreeControlPlaneNodes({ machines, isCloud }: BareLab, progress: Progress): Promise<void> {
  const [m1, m2, m3] = machines as [LabMachine, LabMachine, LabMachine];
  const addresses = isCloud ? [] : ['--store-address', sharedStoreAddress, '--api-address', sharedApiAddress];
  await progress.step('init and two joins', async () => {
    await mustRunOn(m1, 'init', ...addresses, ...simulated);
    const token = parseJoinToken(await mustRunOn(m1, 'machines', 'token', '--control', '--uses', '2'));
    for (const machine of [m2, m3]) await mustRunOn(machine, 'join', token, ...simulated);
    await sees(m1, ['m1 control', 'm2 control', 'm3 control']);
  });
}

/** Writes an administrator's kubeconfig that reaches the API from outside the lab, on whichever machine serves it. */
export function kubeconfigOf({ directory, network, machines }: BareLab): string {
  const text = readFileSync(machines[0]!.fileIn('etc/troupe/admin.kubeconfig'), 'utf8');
  const kubeconfig = path.join(directory, 'admin.kubeconfig');
  const server = `server: https://127.0.0.1:${network.apiPort}`;
  writeFileSync(kubeconfig, text.replace(/server: \S+/, server), { mode: 0o600 });
  return kubeconfig;
}

export const clientOf = (lab: BareLab): Promise<ClusterClient> =>
  ClusterClient.connect({ kubeconfig: kubeconfigOf(lab) }, { retry: 'never' });

/** Waits until the machine's log since power-on matches `words`. */
export async function waitForLog(machine: LabMachine, words: RegExp): Promise<void> {
  const hasSaid = (): boolean => words.test(readFileSync(path.join(machine.directory, 'log'), 'utf8'));
  await waitFor(hasSaid, `${words} in the log of ${machine.plan.name}`, PATIENCE);
}

/** Runs `troupe k` as the administrator on a control-plane node. */
export const runClient = (machine: LabMachine, ...words: readonly string[]): Promise<string> =>
  mustRunOn(machine, 'k', '--kubeconfig', '/etc/troupe/admin.kubeconfig', ...words);

/** Creates a ConfigMap with the given name. */
export const write = (machine: LabMachine, name: string): Promise<void> =>
  create(machine, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });

export async function create(machine: LabMachine, manifest: object): Promise<void> {
  writeFileSync(machine.fileIn('var/lib/written.json'), JSON.stringify(manifest));
  await runClient(machine, 'create', '-f', '/var/lib/written.json');
}

export async function apply(machine: LabMachine, manifest: object): Promise<void> {
  writeFileSync(machine.fileIn('var/lib/written.json'), JSON.stringify(manifest));
  await runClient(machine, 'apply', '-f', '/var/lib/written.json');
}

export function cutPower(machine: LabMachine): void {
  process.kill(Number(machine.pid), 'SIGKILL');
}
