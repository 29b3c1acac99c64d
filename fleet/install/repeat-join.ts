/** `troupe join` on a machine that is already a member, as after Ctrl-C or a lost SSH connection. */
import path from 'node:path';
import type { JoinToken } from '../../schemas/fleet/join-token.js';
import {
  type Fleet,
  isSameMachine,
  localControlPlaneNode,
  runsControlPlane,
  troupeProcesses,
} from '../../schemas/fleet/machines.js';
import type { SettingValues } from '../../schemas/fleet/settings.js';
import { isCriRuntime } from '../../server/flags/runtime-name.js';
import { readPersistedMachine } from '../../server/node/persisted-machine.js';
import { commandLine } from '../../server/process/command-line.js';
import type { Progress } from '../../server/process/progress.js';
import { runningCluster } from '../../server/process/run-file.js';
import { changedFlags } from '../settings/process-settings.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { clearProcessStatus } from '../state/process-status.js';
import { eraOf } from '../supervisor/peer-reports.js';
import { settingsInEffect } from '../supervisor/process-specs.js';
import { startMachine, waitUntilReady } from './machine-lifecycle.js';

/** Whether this is a voting node that could have joined with the token, and that the cluster still lists. Pure. */
export function canResumeJoin(token: Pick<JoinToken, 'isControl' | 'isReplacing'>, own: Fleet, theirs: Fleet): boolean {
  const node = localControlPlaneNode(own);
  if (!node || !token.isControl || (token.isReplacing && !own.joinsVoters)) return false;
  const isSameCluster = own.clusterId === theirs.clusterId && eraOf(own) === eraOf(theirs);
  return isSameCluster && theirs.controlMachines.some((member) => isSameMachine(node, member));
}

/** A repeated join may repeat its settings and its runtime, but cannot change them. */
export function findRepeatProblems(
  directory: FleetDirectory,
  given: SettingValues,
  runtime: string,
): readonly string[] {
  const fleet = directory.read();
  const current = settingsInEffect(directory, fleet, runsControlPlane(fleet) ? directory.readMachines() : []);
  const change = commandLine('settings', ['set', '--machine', fleet.machine]);
  if (changedFlags(current, given).some((flag) => flag in given.flags))
    return [`this machine has already joined: change its settings with \`${change}\``];
  if (isCriRuntime(runtime) && runtime !== readPersistedMachine(path.join(fleet.data, 'node'))?.runtime)
    return [`this machine has already joined: change its runtime with \`${commandLine('change-runtime', [runtime])}\``];
  return [];
}

/** Resolves when the voting node's processes are ready. It restarts none, because the quorum may need them. */
export async function resumeJoin(directory: FleetDirectory, runtime: string, progress: Progress): Promise<void> {
  const fleet = directory.read();
  const { data } = fleet;
  if (runningCluster(path.join(data, 'machine')))
    return progress.step('Waiting for its processes', () =>
      waitUntilReady(data, troupeProcesses(fleet), [directory.kubeconfig]),
    );
  clearProcessStatus(data);
  const hasRun = readPersistedMachine(path.join(data, 'node'))?.runtime !== undefined;
  const address = hasRun ? undefined : localControlPlaneNode(fleet)?.address;
  await startMachine({ fleet: directory.file, data, runtime: hasRun ? '' : runtime, address, progress }, true);
}
