/**
 * Hands a control-plane node's Redis primary and virtual IPs over to the other two nodes, and waits for it to catch up
 * when it returns. Runs only on control-plane nodes of a highly available cluster.
 */
import { acrossOutage } from '../../client/outage.js';
import { Pending, waitFor } from '../../client/wait-for.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { type MachineRecord, machineSecretName } from '../../schemas/fleet/machine-record.js';
import { localControlPlaneNode, storeEndpoint } from '../../schemas/fleet/machines.js';
import { followUpLine } from '../../server/process/command-line.js';
import { createEtcdRegister } from '../failover/create-etcd-register.js';
import { runOnPrimary, runRedisCommand } from '../store/redis-command.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { queryPeers } from '../supervisor/peer-reports.js';
import type { FleetRecords } from '../state/fleet-records.js';
import { toFleetSource } from '../store/etcd-members.js';
import { type MachinesOptions, withCluster } from '../state/cluster-access.js';
import { assertOthersSuffice, type GuardOptions } from './loss-guard.js';

const pollIntervalMs = 500;
const handOverMs = 60_000;
const catchUpMs = 120_000;

export type LeaveCause = 'drain' | 'restart';

function waitUntil(deadlineMs: number, isDone: () => Promise<boolean | undefined>, failure: string): Promise<true> {
  const wait = { deadlineMs, intervalMs: pollIntervalMs, timeoutMessage: () => failure };
  return waitFor<true>(wait, async () => (await isDone()) || new Pending());
}

/** Throws if another node is drained: three control-plane nodes tolerate the loss of only one. */
export async function assertNoOtherDrained(name: string, options: MachinesOptions): Promise<void> {
  const { value: machines } = await acrossOutage(() => withCluster(options, (records) => records.machines()));
  const other = machines.find((member) => member.isLeaving && member.name !== name);
  if (other)
    throw new Error(
      `${other.name} is already drained, and only one control-plane node can be drained at a time: run \`${followUpLine('machines', ['uncordon', other.name])}\` when it is back`,
    );
}

/** Resolves when the cluster no longer depends on the node. Idempotent. */
export async function handOver(name: string, options: GuardOptions, cause: LeaveCause = 'drain'): Promise<void> {
  await assertMayHandOver(name, options);
  await leaveOrRevert(name, {
    setLeaving: (isLeaving) => withCluster(options, (records) => setLeaving(name, isLeaving, records, cause)),
    waitForTakeover: () => waitForTakeover(name, new FleetDirectory(options.fleet)),
  });
}

/** Throws if the cluster cannot do without the node. Changes nothing. */
export async function assertMayHandOver(name: string, options: GuardOptions): Promise<void> {
  await assertNoOtherDrained(name, options);
  await assertOthersSuffice(name, options);
}

interface HandoverSteps {
  readonly setLeaving: (isLeaving: boolean) => Promise<void>;
  readonly waitForTakeover: () => Promise<void>;
}

/**
 * A leaving node runs no gateway, so the mark is reverted if no other node takes over. Rejects in that case, with the
 * cause and the next step.
 */
export async function leaveOrRevert(name: string, steps: HandoverSteps): Promise<void> {
  await steps.setLeaving(true);
  await steps.waitForTakeover().catch(async (error: Error) => {
    const end = await steps.setLeaving(false).then(
      () => `${name} remains in service`,
      () => `Run \`${followUpLine('machines', ['uncordon', name])}\` to return ${name} to service`,
    );
    throw new Error(`${error.message}. ${end}`);
  });
}

/**
 * Marks a control-plane node as leaving, so the failover managers move its roles and assign it no new ones. Pods are
 * not affected.
 */
export function setLeaving(
  name: string,
  isLeaving: boolean,
  records: FleetRecords,
  cause: LeaveCause = 'drain',
): Promise<void> {
  return acrossOutage(() => writeLeaving(machineSecretName(name), isLeaving, records, cause));
}

/** Returns `record` itself if nothing changes. A restart neither takes over nor ends a user's drain. Pure. */
export function withLeaving(record: MachineRecord, isLeaving: boolean, cause: LeaveCause): MachineRecord {
  const { isLeaving: wasLeaving = false, isRestarting: wasRestarting = false, ...stays } = record;
  if (cause === 'restart' && wasLeaving && !wasRestarting) return record;
  const isRestarting = isLeaving && cause === 'restart';
  if (wasLeaving === isLeaving && wasRestarting === isRestarting) return record;
  return { ...stays, ...(isLeaving && { isLeaving }), ...(isRestarting && { isRestarting }) };
}

async function writeLeaving(
  secret: string,
  isLeaving: boolean,
  records: FleetRecords,
  cause: LeaveCause,
): Promise<void> {
  for (;;) {
    const stored = await records.read<MachineRecord>(secret);
    if (!stored) return;
    const next = withLeaving(stored.value, isLeaving, cause);
    if (next === stored.value || (await records.replace(secret, 'machine', next, stored.version))) return;
  }
}

/**
 * Waits until the node knows that it is no longer leaving. Until then it would hand the Redis primary over again.
 */
export async function waitUntilInService(name: string, directory: FleetDirectory): Promise<void> {
  const fleet = directory.read();
  const onlyIt = { ...fleet, machine: '', controlMachines: fleet.controlMachines.filter((node) => node.name === name) };
  const isInService = async () => {
    const theirs = (await queryPeers(onlyIt, directory.secret('ca'))).get(name);
    return theirs && !localControlPlaneNode(theirs)?.isLeaving;
  };
  await waitUntil(
    catchUpMs,
    isInService,
    `${name} did not return to service within ${catchUpMs / 1000} s: run \`troupe doctor\` there`,
  );
}

/** Waits until another node has the Redis primary and the API's virtual IP. */
async function waitForTakeover(name: string, directory: FleetDirectory): Promise<void> {
  const { apiAddress } = directory.read();
  const register = createEtcdRegister(toFleetSource(directory), new SystemClock());
  const isTakenOver = async () => {
    const { view } = await register.read().catch(() => ({ view: undefined }));
    const hasOtherPrimary = view?.store.kind === 'reign' && view.store.isOpen && view.store.owner !== name;
    const isServed = apiAddress === undefined || (view?.api !== undefined && view.api.owner !== name);
    return hasOtherPrimary && isServed;
  };
  await waitUntil(
    handOverMs,
    isTakenOver,
    `no other node took over within ${handOverMs / 1000} s: see keeper.log on the other two control-plane nodes`,
  );
}

/**
 * Waits until the node is the primary or an up-to-date replica. Until then, the failure of another node could lose
 * writes.
 */
export async function waitForReplication(name: string, directory: FleetDirectory): Promise<void> {
  const address = directory.read().controlMachines.find((member) => member.name === name)?.address;
  if (address === undefined) throw new Error(`${name} is not a control-plane node`);
  const onlineReplica = new RegExp(`ip=${address.replaceAll('.', '\\.')},.*state=online,.*lag=[01]\\b`);
  const reportOf = (host: string) => runRedisCommand(directory, host, ['INFO']).catch(() => '');
  const hasCaughtUp = async () => {
    const report = await runOnPrimary(directory, storeEndpoint(directory.read()), ['INFO']).catch(() => '');
    if (onlineReplica.test(report)) return true;
    const primaryId = /^run_id:\w+/m.exec(report)?.[0];
    return primaryId !== undefined && (await reportOf(address)).includes(primaryId);
  };
  await waitUntil(
    catchUpMs,
    hasCaughtUp,
    `${name} did not finish replicating the store within ${catchUpMs / 1000} s: check that it is running`,
  );
}
