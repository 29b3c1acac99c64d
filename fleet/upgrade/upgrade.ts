/** `troupe upgrade`: this machine's programs go over to the version that is installed, or back to the one before. Pods run on. */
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

/** Repeatable. Where the new version doesn't become ready, the machine goes back by itself. */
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
  // A setting that its process remembers cannot be unset, so refusing it would block the way back for good.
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

/** A store that is away stops nothing, since the other version may be what brings it back. Its processes look at the format themselves. */
async function assertKnowsFormat(name: string, its: Release, options: UpgradeOptions): Promise<void> {
  const format = await withFormat(storeAccess(options), (store) => store.inUse()).catch(() => undefined);
  if (format === undefined) return;
  const why =
    format > its.format
      ? `has format ${format}, and version ${name} knows formats up to ${its.format}: only \`${commandLine('restore')}\` of an earlier backup leads back to it`
      : whyOtherFormat(format, its);
  if (why !== undefined) throw new Error(`nothing was touched: the cluster ${why}`);
}

/** The next machine may go when this one has the whole store again. */
async function takeBack(fleet: Fleet, folder: FleetFolder, options: UpgradeOptions): Promise<void> {
  if (!ownControl(fleet) || !hasKeepers(fleet)) return;
  await hasWholeStore(fleet.machine, folder);
  await withCluster(options, (records) => setLeaving(fleet.machine, false, records));
  await allReady(fleet.data, ['gateway']);
}
