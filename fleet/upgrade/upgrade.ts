/**
 * `troupe upgrade`: switches this machine's processes to the installed version, or back to the previous one. Pods keep
 * running.
 */
import { type Fleet, hasKeepers, ownControl } from '../../schemas/fleet/machines.js';
import { type Release, whyOtherFormat } from '../../schemas/release.js';
import { commandLine } from '../../server/process/command-line.js';
import { Progress } from '../../server/process/progress.js';
import { allReady, restartMachine } from '../install/begin-machine.js';
import { FleetFolder } from '../state/fleet-folder.js';
import { handOver, hasWholeStore, setLeaving } from '../store/hand-over.js';
import { unsupportedFlags } from '../settings/join-settings.js';
import { KeptPrograms } from './kept-programs.js';
import { withCluster } from '../../cli/commands/fleet/machines.js';
import { settingsInEffect } from '../supervisor/programs.js';
import { isRemembered } from '../settings/setting-changes.js';
import { storeAccess, withFormat } from '../store/store-access.js';

export interface UpgradeOptions {
  readonly fleet: string;
  readonly store?: string;
}

/** Idempotent. Rolls back automatically if the new version does not become ready. */
export async function upgrade(isBack: boolean, options: UpgradeOptions): Promise<void> {
  if (options.store !== undefined)
    throw new Error('--store is for `finish` and `status`: where a cluster was set up by hand, restart its processes');
  const progress = new Progress();
  const folder = new FleetFolder(options.fleet);
  const fleet = folder.read();
  const programs = new KeptPrograms(fleet.data);
  const { chosen } = programs;
  const to = isBack ? chosen?.before : programs.keepOwn();
  if (to === undefined || chosen === undefined)
    throw new Error(`${fleet.machine} has run no other version: there is no way back`);
  const from = chosen.current;
  if (to === from) return progress.say(`${fleet.machine} runs ${from} already.`);
  const { flags } = settingsInEffect(folder, fleet, ownControl(fleet) ? folder.readMachines() : []);
  const unknown = unsupportedFlags(flags, fleet, programs.knownFlagsOf(to));
  // A setting that its process persists cannot be unset, so rejecting it would block rollback permanently.
  const ignored = unknown.filter((flag) => !isRemembered(flag));
  if (ignored.length > 0)
    throw new Error(
      `nothing was touched: version ${to} would ignore ${ignored.join(', ')}. Remove these with \`${commandLine('settings', ['unset'])}\` first`,
    );
  if (unknown.length > 0) progress.say(`Warning: version ${to} may not apply ${unknown.join(', ')}.`);
  if (ownControl(fleet)) await assertKnowsFormat(to, programs.releaseOf(to), options);
  if (ownControl(fleet) && hasKeepers(fleet)) await handOver(fleet.machine, options);
  const run = async (choose: () => void) => {
    await restartMachine(folder, progress, choose);
    await takeBack(fleet, folder, options);
  };
  try {
    await run(() => programs.choose(to));
  } catch (error) {
    await run(() => programs.chooseAgain(chosen));
    throw new Error(`${fleet.machine} runs ${from} again, since ${to} did not begin: ${(error as Error).message}`);
  }
  progress.say(`${fleet.machine} runs ${to}. Next: the same on another machine, until all have it.
\`${commandLine('upgrade', ['back'])}\` leads back to ${from}, until \`${commandLine('upgrade', ['finish'])}\` gives the cluster a newer format.`);
}

/**
 * An unavailable store does not block the switch, because the other version may be what fixes it. Processes also check
 * the format at startup.
 */
async function assertKnowsFormat(name: string, its: Release, options: UpgradeOptions): Promise<void> {
  const format = await withFormat(storeAccess(options), (store) => store.inUse()).catch(() => undefined);
  if (format === undefined) return;
  const why =
    format > its.format
      ? `has format ${format}, and version ${name} knows formats up to ${its.format}: only \`${commandLine('restore')}\` of an earlier backup leads back to it`
      : whyOtherFormat(format, its);
  if (why !== undefined) throw new Error(`nothing was touched: the cluster ${why}`);
}

/** Waits until this node has caught up and serves the API again, so that the next one can be upgraded. */
async function takeBack(fleet: Fleet, folder: FleetFolder, options: UpgradeOptions): Promise<void> {
  if (!ownControl(fleet) || !hasKeepers(fleet)) return;
  await hasWholeStore(fleet.machine, folder);
  await withCluster(options, (records) => setLeaving(fleet.machine, false, records));
  await allReady(fleet.data, ['gateway']);
}
