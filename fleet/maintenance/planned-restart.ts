/** Restarts this machine's processes after handing over its leader roles. Pods keep running. */
import path from 'node:path';
import { acrossOutage } from '../../client/outage.js';
import { ForegroundClock } from '../../runtime/process/clock.js';
import type { MachineRecord } from '../../schemas/fleet/machine-record.js';
import { type Fleet, hasFailoverManagers, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import { followUpLine } from '../../server/process/command-line.js';
import { Progress } from '../../server/process/progress.js';
import { runningCluster } from '../../server/process/run-file.js';
import { queryNode } from '../health/query-member-health.js';
import { restartMachine, waitUntilReady } from '../install/machine-lifecycle.js';
import { withCluster } from '../state/cluster-access.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { assertMayHandOver, handOver, setLeaving, waitForReplication, waitUntilInService } from './handover.js';
import type { GuardOptions } from './loss-guard.js';

/** `troupe restart`. */
export async function restartFleetMachine(options: GuardOptions): Promise<void> {
  const [directory, progress] = [new FleetDirectory(options.fleet), new Progress()];
  const restart = await prepareRestart(directory, options, progress);
  await restart();
  progress.print(`Restarted Troupe on ${directory.read().machine}.`);
}

/** Throws as `prepareRestart` would, but changes nothing. */
export async function assertMayRestart(options: GuardOptions): Promise<void> {
  const fleet = new FleetDirectory(options.fleet).read();
  if (handsOver(fleet)) await assertMayHandOver(fleet.machine, options);
}

/**
 * Throws if the cluster cannot do without this machine. The returned function restarts it, and may be called again after
 * a failure. Its argument runs while the processes are stopped.
 */
export async function prepareRestart(
  directory: FleetDirectory,
  options: GuardOptions,
  progress: Progress,
): Promise<(meanwhile?: () => void) => Promise<void>> {
  const fleet = directory.read();
  const isVoter = handsOver(fleet);
  const hadCopy = isVoter && (await hasWorkingRedis(fleet, directory));
  if (isVoter) await handOver(fleet.machine, options, 'restart');
  return async (meanwhile) => {
    await restartMachine(directory, progress, meanwhile);
    if (!isVoter) return;
    await progress
      .step('Catching up with the store', () => waitForReplication(fleet.machine, directory))
      .catch((error: Error) => {
        // A Redis that was broken before says nothing about this restart.
        if (hadCopy) throw error;
        progress.print(`Warning: ${error.message}. Repair ${fleet.machine} before you continue with another machine.`);
      });
    await returnToService(fleet, directory, options, progress);
  };
}

/** Repeats a restart that has left this machine stopped or drained. Does nothing otherwise. */
export async function finishInterruptedRestart(
  directory: FleetDirectory,
  options: GuardOptions,
  progress: Progress,
): Promise<void> {
  const fleet = directory.read();
  if (runningCluster(path.join(fleet.data, 'machine'))) {
    const record = handsOver(fleet) ? await readOwnRecord(fleet, options) : undefined;
    if (!record?.isLeaving) return;
    if (!record.isRestarting) return progress.print(describeDrain(fleet));
  }
  const restart = await prepareRestart(directory, options, progress);
  await restart();
}

const handsOver = (fleet: Fleet): boolean => localControlPlaneNode(fleet) !== undefined && hasFailoverManagers(fleet);

async function readOwnRecord({ machine }: Fleet, options: GuardOptions): Promise<MachineRecord | undefined> {
  const { value: machines } = await acrossOutage(() => withCluster(options, (records) => records.machines()));
  return machines.find(({ name }) => name === machine);
}

const describeDrain = ({ machine }: Fleet): string =>
  `${machine} stays drained: run \`${followUpLine('machines', ['uncordon', machine])}\` before you continue with another machine.`;

async function hasWorkingRedis(fleet: Fleet, directory: FleetDirectory): Promise<boolean> {
  const own = await queryNode(localControlPlaneNode(fleet)!, fleet, directory, new ForegroundClock());
  const { isWorking = false, isCatchingUp = false } = own?.parts['redis'] ?? {};
  return isWorking || isCatchingUp;
}

/** Waits until this node serves the API again, so that the next one can be restarted, unless a user has drained it. */
async function returnToService(
  fleet: Fleet,
  directory: FleetDirectory,
  options: GuardOptions,
  progress: Progress,
): Promise<void> {
  await withCluster(options, (records) => setLeaving(fleet.machine, false, records, 'restart'));
  if ((await readOwnRecord(fleet, options))?.isLeaving) return progress.print(describeDrain(fleet));
  await waitUntilInService(fleet.machine, directory);
  await waitUntilReady(fleet.data, ['gateway']);
}
