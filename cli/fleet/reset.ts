/** `troupe reset`: removes from this machine what the list of `init` or `join` names, and nothing else. */
import { existsSync, rmSync } from 'node:fs';
import path from 'node:path';
import { commandLine } from '../command-line.js';
import { runVisibly } from '../debian-install.js';
import { takeDown } from '../down.js';
import { Progress } from '../progress.js';
import { agreed, isAnybodyThere } from '../question.js';
import { hasKeepers, ownControl } from '../../schemas/fleet/machines.js';
import { stopPrograms } from './begin-machine.js';
import { FleetFolder } from './fleet-folder.js';
import { userExists } from './launcher.js';
import { type Made, readMade } from './made-list.js';

export interface ResetOptions {
  readonly fleet: string;
  readonly yes: boolean;
}

/** Repeatable, also where it stopped halfway. */
export async function reset({ fleet: file, yes }: ResetOptions): Promise<void> {
  const progress = new Progress();
  const folder = new FleetFolder(file);
  const made = readMade(folder.folder);
  if (!made) return progress.say(`Nothing was made here by \`${commandLine('init')}\` or \`${commandLine('join')}\`.`);
  const fleet = folder.exists ? folder.read() : undefined;
  // Without keepers the first control machine has the only master.
  const hasStore = fleet !== undefined && !hasKeepers(fleet) && fleet.controlMachines[0]?.name === fleet.machine;
  const loses = hasStore ? `all objects of the cluster ${fleet.cluster}` : 'its pods and volumes';
  if (!yes) {
    const question = `This machine loses ${loses}, and ${[...made.folders, ...made.units].join(', ')}. Go on?`;
    if (!isAnybodyThere()) throw new Error(`this machine would lose ${loses}: --yes says that it should`);
    if (!(await agreed(question, false))) return progress.say('Nothing was touched.');
  }
  for (const unit of made.units)
    if (existsSync(unit)) await runVisibly('systemctl', ['disable', '--now', path.basename(unit)]);
  if (fleet) {
    await progress.step('Stopping its programs', () => stopPrograms(fleet.data));
    const node = path.join(fleet.data, 'node');
    if (existsSync(node)) await takeDown({ data: node, purge: true, yes: true }, progress);
  }
  await removeMade(made, folder.folder);
  progress.say(farewell(made, fleet && !ownControl(fleet) ? fleet.machine : undefined));
}

/** The folder with the list goes last, so that this can be repeated. */
async function removeMade({ units, users, folders }: Made, listFolder: string): Promise<void> {
  for (const unit of units) rmSync(unit, { force: true });
  if (units.length > 0) await runVisibly('systemctl', ['daemon-reload']);
  for (const user of users) if (userExists(user)) await runVisibly('userdel', [user]);
  const last = (folder: string) => (folder === listFolder ? 1 : 0);
  for (const folder of folders.toSorted((a, b) => last(a) - last(b))) rmSync(folder, { recursive: true, force: true });
}

function farewell({ packages }: Made, machine: string | undefined): string {
  const forget =
    machine && `The cluster still lists it: \`${commandLine('machines', ['remove', machine])}\` on a control machine.`;
  const stay = packages.length > 0 && `Debian's ${packages.join(', ')} stay: apt-get remove takes them away.`;
  return ['Nothing of Troupe is left on this machine.', forget, stay].filter(Boolean).join('\n');
}
