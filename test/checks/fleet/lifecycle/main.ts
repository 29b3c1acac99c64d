/**
 * `npm run check -- life 3` tests the lifecycle of a cluster on four lab machines, under writes: `init`, two
 * control-plane joins, one join with the command that `init` printed, the steps of lifecycle-steps.ts in that many
 * random orders, and `reset`. After each step, every acknowledged write must exist and all nodes must be ready.
 * With `--upgrades`, each sequence is one upgrade of the fleet, during which no request may fail.
 */
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Command } from 'commander';
import { sharedApiAddress, sharedStoreAddress } from '../../../../tools/lab/addresses.js';
import { BareLab } from '../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { ClusterClient } from '../../../../client/cluster-client.js';
import { Progress } from '../../../../server/process/progress.js';
import { ensureServer } from '../../../../tools/test-runner/test-servers.js';
import { until, waitFor } from '../../../harness/deadlines.js';
import { anotherVersion } from '../../../harness/lab/another-version.js';
import { mustRunOn, parseJoinToken } from '../../../harness/lab/machine-commands.js';
import { type LifecycleOrders, runStepOrders } from './lifecycle-orders.js';
import { fleetUpgrade, stepsOf } from './lifecycle-steps.js';
import { tracesOn } from './machine-traces.js';
import { Writer } from './writer.js';

const READY_MS = 120_000;
const buildFolder = path.resolve(import.meta.dirname, '../../../..');
const progress = new Progress();
const command = new Command('npm run check -- life')
  .description('Test failures, upgrades and restores of a cluster on four lab machines, under writes')
  .argument('[orders]', 'Number of random sequences of the steps', Number, 3)
  .option('--seed <number>', 'Seed of the first sequence', Number, 1)
  .option('--only <pattern>', 'Run only the steps whose names match, such as upgrade|restore', '')
  .option('--upgrades', 'Make each sequence one upgrade of all machines to the other of two builds')
  .option('--non-voting', 'Join the fourth machine as a non-voting control-plane node instead of a worker')
  .option('--virtual-ips', "Use one Ethernet and virtual IPs, instead of a cloud's network and a load balancer")
  .option('--simulated', 'Simulate containers instead of starting a Docker Engine per machine')
  .parse();
const [orders] = command.processedArgs as [number];
const { seed, only, upgrades, nonVoting, simulated, virtualIps } = command.opts<
  { seed: number; only: string } & Partial<Record<'upgrades' | 'nonVoting' | 'simulated' | 'virtualIps', true>>
>();

interface NodeList {
  readonly items: readonly { readonly status: { readonly conditions: readonly { type: string; status: string }[] } }[];
}

async function main(): Promise<boolean> {
  const etcd = await ensureServer('etcd', path.join(buildFolder, 'etcd'), progress, 'etcd-server');
  if (etcd.kind === 'absent') throw new Error(etcd.reason);
  const executableDirectories = [path.dirname(etcd.binary)];
  const lab = await BareLab.start({
    machines: 4,
    hasEngine: !simulated,
    isCloud: !virtualIps,
    executableDirectories,
    onPowerChange: () => {},
  });
  try {
    await progress.step('Starting four machines', () => lab.ready());
    return await live(lab);
  } catch (error) {
    keepLogs(lab);
    throw error;
  } finally {
    await lab.stop();
  }
}

async function live(lab: BareLab): Promise<boolean> {
  const [m1, m2, m3, m4] = lab.machines as [LabMachine, LabMachine, LabMachine, LabMachine];
  // Wait for the bridge that Docker creates at startup, so that it does not count as left behind by Troupe.
  for (const machine of simulated ? [] : lab.machines)
    await until(
      async () => tracesOn(machine),
      (traces) => traces.includes('inet 172.17.'),
    );
  const before = new Map(lab.machines.map((machine) => [machine, tracesOn(machine)]));
  const addresses = virtualIps ? ['--store-address', sharedStoreAddress, '--api-address', sharedApiAddress] : [];
  const runtime = simulated ? ['--runtime', 'simulated'] : [];
  const printed = await progress.step('init on m1', () => mustRunOn(m1, 'init', ...addresses, ...runtime));
  const client = await ClusterClient.connect({ kubeconfig: outside(lab, m1) }, { retry: 'never' });
  const writer = new Writer(client);
  const results: boolean[] = [];

  const step = async (title: string, work: () => Promise<unknown>, nodes: number) => {
    await progress.step(title, work);
    await allReady(client, nodes);
    const { written, lost, pauseMs } = await writer.look();
    progress.print(`  ${written} writes acknowledged, ${lost.length} lost; the longest pause was ${pauseMs} ms`);
    results.push(lost.length === 0);
  };

  const token = parseJoinToken(await mustRunOn(m1, 'machines', 'token', '--control', '--uses', '2'));
  await step('join on m2', () => mustRunOn(m2, 'join', token, ...runtime), 2);
  await step('join on m3', () => mustRunOn(m3, 'join', token, ...runtime), 3);
  const last = nonVoting ? await mustRunOn(m1, 'machines', 'token', '--non-voting') : printed;
  await step(
    `join on m4, ${nonVoting ? 'as a non-voting node' : 'with the command that init printed'}`,
    () => mustRunOn(m4, 'join', parseJoinToken(last), ...runtime),
    4,
  );
  await writer.end();
  const kubeconfig = path.join(lab.directory, 'shared.kubeconfig');
  cpSync(virtualIps ? await namingShared(m1.fileIn('etc/troupe/admin.kubeconfig')) : outside(lab, m1), kubeconfig);
  const kubeconfigOn = (machine: LabMachine): string => {
    const file = path.join(lab.directory, `${machine.plan.name}.kubeconfig`);
    cpSync(machine.fileIn('etc/troupe/admin.kubeconfig'), file);
    return file;
  };
  const cluster = { lab, control: [m1, m2, m3], agent: m4, runtime, next: anotherVersion() };
  const steps: LifecycleOrders['steps'] = (random, order) =>
    upgrades
      ? [fleetUpgrade(cluster, random, order)]
      : stepsOf(cluster, random).filter(({ name }) => new RegExp(only).test(name));
  const story = { cluster, client, kubeconfig, ...(!virtualIps && { kubeconfigOn }), progress, orders, seed, steps };
  results.push(
    await runStepOrders({ ...story, nodesReady: () => allReady(client, 4), onLongPause: () => keepLogs(lab) }),
  );
  client.close();
  for (const machine of [m4, m2, m3, m1]) {
    await progress.step(`reset on ${machine.plan.name}`, () => mustRunOn(machine, 'reset', '--yes'));
    // Virtual IPs expire on their own shortly after the failover manager exits.
    await until(
      async () => tracesOn(machine),
      (traces) => traces === before.get(machine),
    ).catch((error: Error) => Promise.reject(new Error(`${error.message}, but before: ${before.get(machine)}`)));
  }
  return results.every(Boolean);
}

/** Saves the logs of all processes, to help diagnose a long pause. */
function keepLogs({ machines }: BareLab): void {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-life-'));
  for (const machine of machines)
    for (const part of ['', 'keeper', 'host', 'gateway', 'machine']) {
      const from = path.join(machine.fileIn('var/lib/troupe-machine'), part);
      if (!existsSync(from)) continue;
      for (const name of readdirSync(from).filter((one) => one.endsWith('.log')))
        cpSync(path.join(from, name), path.join(folder, machine.plan.name, name));
    }
  progress.print(`  the logs are saved in ${folder}`);
}

/** Returns the first machine's kubeconfig, rewritten to work from outside the lab. */
function outside({ directory, network }: BareLab, m1: LabMachine): string {
  const text = readFileSync(m1.fileIn('etc/troupe/admin.kubeconfig'), 'utf8');
  const file = path.join(directory, 'admin.kubeconfig');
  writeFileSync(file, text.replace(/server: \S+/, `server: https://127.0.0.1:${network.apiPort}`), { mode: 0o600 });
  return file;
}

/** Waits until the kubeconfig points to the virtual IP, which happens once the third control-plane node has joined. */
async function namingShared(kubeconfig: string): Promise<string> {
  const namesShared = () => readFileSync(kubeconfig, 'utf8').includes(sharedApiAddress);
  await waitFor(namesShared, `${sharedApiAddress} in ${kubeconfig}`, { withinMs: READY_MS, everyMs: 200 });
  return kubeconfig;
}

async function allReady(client: ClusterClient, count: number): Promise<void> {
  const areReady = async (): Promise<boolean> => {
    const { items } = await client.get<NodeList>('/api/v1/nodes').catch((): NodeList => ({ items: [] }));
    const isReady = ({ status }: NodeList['items'][0]) =>
      status.conditions.some((condition) => condition.type === 'Ready' && condition.status === 'True');
    return items.length === count && items.every(isReady);
  };
  await waitFor(areReady, `${count} ready nodes`, { withinMs: READY_MS, everyMs: 500 });
}

process.exitCode = (await main()) ? 0 : 1;
