/** `troupe init` on a machine where it has already run, completely or until an interruption. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import type { FleetDirectory } from '../state/fleet-directory.js';

/** What `init --from` copies, and where to. */
export interface Import {
  readonly from: string;
  readonly data: string;
}

const importFileOf = ({ directory }: FleetDirectory): string => path.join(directory, 'imported.json');

/** Without an argument, forgets the import. */
export function recordImport(directory: FleetDirectory, begun?: Import): void {
  if (begun) writeFileAtomicSync(importFileOf(directory), JSON.stringify(begun), 0o600);
  else rmSync(importFileOf(directory), { force: true });
}

export const hasBegunImport = (directory: FleetDirectory, wanted: Import): boolean =>
  existsSync(importFileOf(directory)) && readFileSync(importFileOf(directory), 'utf8') === JSON.stringify(wanted);

/** The flags that cannot change once the cluster exists. */
const creationFlagsOf = (fleet: Fleet): Readonly<Record<string, string | number | undefined>> => ({
  '--cluster': fleet.cluster,
  '--name': fleet.machine,
  '--node-ip': fleet.controlMachines[0]!.address,
  '--data': fleet.data,
  '--api': `0.0.0.0:${fleet.ports.api}`,
  '--store-address': fleet.storeAddress?.address,
  '--api-address': fleet.apiAddress?.address,
  '--certificate-years': fleet.certificateYears,
});

/** Returns why the cluster that this machine belongs to is not the one that the command asks for. Pure. */
export function findOtherClusterProblem(wanted: Fleet, own: Fleet): string | undefined {
  const belongs = 'this machine already belongs to a cluster';
  const leave = `run \`${commandLine('reset')}\` to leave it`;
  if (own.controlMachines[0]!.name !== own.machine) return `${belongs}, which it has joined: ${leave}`;
  const given = creationFlagsOf(wanted);
  const differences = Object.entries(creationFlagsOf(own))
    .filter(([flag, value]) => given[flag] !== value)
    .map(([flag, value]) => (value === undefined ? `without ${flag}` : `with ${flag} ${value}`));
  if (differences.length === 0) return undefined;
  return `${belongs}, which was created ${differences.join(' and ')}: repeat the command that way, or ${leave}`;
}
