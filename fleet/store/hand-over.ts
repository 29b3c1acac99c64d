/**
 * Hands a control-plane node's Redis primary and virtual IPs over to the other two nodes, and waits for it to catch up
 * when it returns. Runs only on control-plane nodes of a highly available cluster.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { SystemClock } from '../../runtime/process/clock.js';
import { type MachineRecord, machineSecretName } from '../../schemas/fleet/machine-record.js';
import { storeHost } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import { registerOf } from '../failover/register-of.js';
import { askStore } from './ask-store.js';
import { FleetFolder } from '../state/fleet-folder.js';
import { askOthers } from '../supervisor/fleet-news.js';
import type { FleetRecords } from '../state/fleet-records.js';
import { type MachinesOptions, withCluster } from '../../cli/commands/fleet/machines.js';
import { controlOf, whyNotSpared } from '../maintenance/sparing-rules.js';
import { knownFleet } from './voters.js';

const lookEveryMs = 500;
const handOverMs = 60_000;
const catchUpMs = 120_000;

/**
 * Throws if either of the other two nodes is unavailable or drained: three control-plane nodes tolerate the loss of
 * only one.
 */
export async function assertSpared(name: string, options: MachinesOptions): Promise<void> {
  const folder = new FleetFolder(options.fleet);
  const fleet = folder.read();
  const { value: machines } = await withCluster(options, (records) => records.machines());
  const other = machines.find((one) => one.isLeaving && one.name !== name);
  if (other)
    throw new Error(
      `${other.name} is already drained, and only one control-plane node can be drained at a time: run \`${commandLine('machines', ['uncordon', other.name])}\` when it is back`,
    );
  // Queries as if from the leaving node, so that this node's own processes must respond too.
  const living = await askOthers({ ...fleet, machine: name }, folder.secret('ca'));
  const why = whyNotSpared(name, controlOf(fleet), [...living.keys()]);
  if (why !== undefined) throw new Error(why);
}

/** Resolves when the cluster no longer depends on the node. Idempotent. */
export async function handOver(name: string, options: MachinesOptions): Promise<void> {
  await assertSpared(name, options);
  await leaveOrStay(name, {
    setLeaving: (isLeaving) => withCluster(options, (records) => setLeaving(name, isLeaving, records)),
    takenOver: () => takenOver(name, new FleetFolder(options.fleet)),
  });
}

interface Leaving {
  readonly setLeaving: (isLeaving: boolean) => Promise<void>;
  readonly takenOver: () => Promise<void>;
}

/**
 * A leaving node runs no gateway, so the mark is reverted if no other node takes over. Rejects in that case, with the
 * cause and the next step.
 */
export async function leaveOrStay(name: string, steps: Leaving): Promise<void> {
  await steps.setLeaving(true);
  await steps.takenOver().catch(async (error: Error) => {
    const end = await steps.setLeaving(false).then(
      () => `${name} remains in service`,
      () => `Run \`${commandLine('machines', ['uncordon', name])}\` to return ${name} to service`,
    );
    throw new Error(`${error.message}. ${end}`);
  });
}

/**
 * Marks a control-plane node as leaving, so the failover managers move its roles and assign it no new ones. Pods are
 * not affected.
 */
export async function setLeaving(name: string, isLeaving: boolean, records: FleetRecords): Promise<void> {
  const secret = machineSecretName(name);
  for (;;) {
    const kept = await records.read<MachineRecord>(secret);
    if (!kept) return;
    const { isLeaving: wasLeaving = false, ...stays } = kept.value;
    if (wasLeaving === isLeaving) return;
    if (await records.replace(secret, 'machine', isLeaving ? { ...stays, isLeaving } : stays, kept.version)) return;
  }
}

/** Waits until another node has the Redis primary and the API's virtual IP. */
async function takenOver(name: string, folder: FleetFolder): Promise<void> {
  const { apiAddress } = folder.read();
  const register = registerOf(knownFleet(folder), new SystemClock());
  for (const endMs = Date.now() + handOverMs; ; await pause(lookEveryMs)) {
    const { view } = await register.read().catch(() => ({ view: undefined }));
    const isLed = view?.store.kind === 'reign' && view.store.isOpen && view.store.owner !== name;
    const isServed = apiAddress === undefined || (view?.api !== undefined && view.api.owner !== name);
    if (isLed && isServed) return;
    if (Date.now() > endMs)
      throw new Error(
        `no other node took over within ${handOverMs / 1000} s: see keeper.log on the other two control-plane nodes`,
      );
  }
}

/**
 * Waits until the node is the primary or an up-to-date replica. Until then, the failure of another node could lose
 * writes.
 */
export async function hasWholeStore(name: string, folder: FleetFolder): Promise<void> {
  const address = folder.read().controlMachines.find((one) => one.name === name)?.address;
  if (address === undefined) throw new Error(`${name} is not a control-plane node`);
  const isCopy = new RegExp(`ip=${address.replaceAll('.', '\\.')},.*state=online,.*lag=[01]\\b`);
  const reportOf = (host: string) => askStore(folder, host, ['INFO']).catch(() => '');
  for (const endMs = Date.now() + catchUpMs; ; await pause(lookEveryMs)) {
    const report = await reportOf(storeHost(folder.read()));
    if (isCopy.test(report)) return;
    const master = /^run_id:\w+/m.exec(report)?.[0];
    if (master !== undefined && (await reportOf(address)).includes(master)) return;
    if (Date.now() > endMs)
      throw new Error(
        `${name} did not finish replicating the store within ${catchUpMs / 1000} s: check that it is running`,
      );
  }
}
