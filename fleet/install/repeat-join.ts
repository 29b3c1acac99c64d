/** `troupe init` or `join` on a machine that is already a member, as after Ctrl-C or a lost SSH connection. */
import path from 'node:path';
import type { JoinToken } from '../../schemas/fleet/join-token.js';
import {
  type Fleet,
  isSameMachine,
  controlPlaneAddress,
  localControlPlaneNode,
  runsControlPlane,
  troupeProcesses,
} from '../../schemas/fleet/machines.js';
import type { SettingValues } from '../../schemas/fleet/settings.js';
import { isCriRuntime } from '../../server/flags/runtime-name.js';
import { lastRuntimeOf } from '../state/first-runtime.js';
import { commandLine } from '../../server/process/command-line.js';
import type { Progress } from '../../server/process/progress.js';
import { runningCluster } from '../../server/process/run-file.js';
import { changedFlags } from '../settings/process-settings.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { clearProcessStatus } from '../state/process-status.js';
import { eraOf } from '../supervisor/peer-reports.js';
import { settingsInEffect } from '../supervisor/process-specs.js';
import { readInstallManifest, updateInstallManifest } from '../state/install-manifest.js';
import { startMachine, waitUntilReady } from './machine-lifecycle.js';
import { ensureUser, findMissingUsers } from './service-users.js';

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
  state = 'this machine has already joined',
): readonly string[] {
  const fleet = directory.read();
  const current = settingsInEffect(directory, fleet, runsControlPlane(fleet) ? directory.readMachines() : []);
  const change = commandLine('settings', ['set', '--machine', fleet.machine]);
  if (changedFlags(current, given).some((flag) => flag in given.flags))
    return [`${state}: change its settings with \`${change}\``];
  if (isCriRuntime(runtime) && runtime !== (lastRuntimeOf(fleet) ?? runtime))
    return [`${state}: change its runtime with \`${commandLine('change-runtime', [runtime])}\``];
  return [];
}

/** Resolves when the machine's processes are ready. It restarts none, because the quorum may need them. */
export async function resumeSetup(
  directory: FleetDirectory,
  given: { readonly runtime: string; readonly address?: string | undefined },
  progress: Progress,
): Promise<void> {
  const fleet = directory.read();
  const { data } = fleet;
  await completeUsers(directory);
  if (runningCluster(path.join(data, 'machine')))
    return progress.step('Waiting for its processes', () =>
      waitUntilReady(data, troupeProcesses(fleet), runsControlPlane(fleet) ? [directory.kubeconfig] : []),
    );
  clearProcessStatus(data);
  const first = { runtime: given.runtime, address: controlPlaneAddress(fleet) ?? given.address };
  const start = lastRuntimeOf(fleet) === undefined ? first : { runtime: '' };
  await startMachine({ fleet: directory.file, data, ...start, progress }, runsControlPlane(fleet));
}

/** Creates the users and groups that the machine lacks. Idempotent. */
export async function completeUsers(directory: FleetDirectory): Promise<void> {
  const fleet = directory.read();
  const isControl = localControlPlaneNode(fleet) !== undefined;
  const users = findMissingUsers({ isControl, isNonVoting: fleet.nonVoting !== undefined });
  const manifest = readInstallManifest(directory.directory);
  if (manifest && users.length > 0) updateInstallManifest(directory.directory, { ...manifest, users });
  for (const user of users) await ensureUser(user);
}
