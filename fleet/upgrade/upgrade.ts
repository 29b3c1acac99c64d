/**
 * `troupe upgrade`: switches this machine's processes to the installed version, or back to the previous one. Pods keep
 * running.
 */
import { localControlPlaneNode, runsControlPlane } from '../../schemas/fleet/machines.js';
import { release } from '../../schemas/release.js';
import { commandLine } from '../../server/process/command-line.js';
import { Progress } from '../../server/process/progress.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { finishInterruptedRestart, prepareRestart } from '../maintenance/planned-restart.js';
import { readUpgradeState } from '../rollout/upgrade-state.js';
import { InstalledVersions } from '../versions/installed-versions.js';
import { isOlder } from '../../schemas/release-order.js';
import { assertSupportsSettings } from '../supervisor/settings-support.js';
import { prepareControlPlane } from './prepare-control-plane.js';
import { copyFleet } from '../backup/backup.js';
import { takeSnapshot } from '../backup/take-snapshot.js';

export interface UpgradeOptions {
  readonly fleet: string;
  readonly store?: string;
  readonly allowUnsafe?: boolean;
}

/** Idempotent. Rolls back automatically if the new version does not become ready. */
export async function upgrade(isBack: boolean, options: UpgradeOptions): Promise<void> {
  if (options.store !== undefined)
    throw new Error(
      '--store applies only to `finish` and `status`: upgrade a manually installed cluster by restarting its processes',
    );
  const progress = new Progress();
  const directory = new FleetDirectory(options.fleet);
  const fleet = directory.read();
  const versions = new InstalledVersions(fleet.data);
  const { selection } = versions;
  if (!isBack) assertKeepsRollout(fleet.data);
  const to = isBack ? selection?.before : versions.installRunningVersion();
  if (to === undefined || selection === undefined)
    throw new Error(
      `cannot roll back: ${fleet.machine} has run no other version: install the older one and run its \`${commandLine('upgrade')}\`, or see docs/operations/upgrade.md#roll-back-a-fleet-after-upgrade-finish`,
    );
  const from = selection.current;
  if (to === from) {
    await finishInterruptedRestart(directory, options, progress);
    return progress.print(`${fleet.machine} already runs ${from}.`);
  }
  const unknown = assertSupportsSettings(directory, to, versions);
  if (unknown.length > 0) progress.print(`Warning: version ${to} may not apply ${unknown.join(', ')}.`);
  if (runsControlPlane(fleet)) await prepareControlPlane({ from, to, isBack }, versions, options, progress);
  if (!isBack && localControlPlaneNode(fleet)) await snapshotBeforeUpgrade(fleet.data, options, progress);
  const run = await prepareRestart(directory, options, progress);
  try {
    await run(() => versions.select(to));
  } catch (error) {
    const cause = `${to} failed to start: ${(error as Error).message}`;
    progress.print(`Rolling back to ${from}, because ${cause}`);
    await run(() => versions.restoreSelection(selection));
    throw new Error(`rolled ${fleet.machine} back to ${from}, because ${cause}`);
  }
  progress.print(
    `${fleet.machine} runs ${to}. Repeat this on each remaining machine, one at a time.\n\`${commandLine('upgrade', ['back'])}\` returns to ${from}, until \`${commandLine('upgrade', ['finish'])}\` switches the cluster to a newer storage format.`,
  );
}

/** A failure does not block the upgrade, because the other version may be what fixes the store. */
async function snapshotBeforeUpgrade(data: string, options: UpgradeOptions, progress: Progress): Promise<void> {
  try {
    await progress.step('Taking a snapshot of the store', () => takeSnapshot(data, 'upgrade', copyFleet(options)));
  } catch (error) {
    progress.print(`Warning: this node has no snapshot from before the upgrade: ${(error as Error).message}.`);
  }
}

/** A rollout leaves a worker's installed command as it was, and that must not take the worker back unasked. */
export function assertKeepsRollout(data: string): void {
  const versions = new InstalledVersions(data);
  const current = versions.selection?.current;
  if (current === undefined || !isOlder(release.version, versions.releaseOf(current).version)) return;
  if (readUpgradeState(data).id === 0) return;
  throw new Error(
    `no changes were made: this command is version ${release.version}, but a rollout has upgraded the machine to ${current}: install a newer package, or use \`${commandLine('upgrade', ['back'])}\``,
  );
}
