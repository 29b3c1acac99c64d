/** What this machine knows of its own admission to the cluster. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import type { Standing } from '../../schemas/fleet/former-machine.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import { readPersistedMachine } from '../../server/node/persisted-machine.js';
import { readStanding } from '../../server/node/standing-file.js';
import { commandLine } from '../../server/process/command-line.js';
import type { StandingRequest } from '../join/join-messages.js';
import type { FleetDirectory } from './fleet-directory.js';
import { ensureProcessKeys } from './own-keys.js';

export const agentDirectoryOf = ({ data }: Fleet): string => path.join(data, 'node');

const receiptFileOf = ({ directory }: FleetDirectory): string => path.join(directory, 'keys', 'agent', 'receipt');

export function writeReceipt(directory: FleetDirectory, receipt: string | undefined): void {
  if (receipt) writeFileAtomicSync(receiptFileOf(directory), receipt, 0o600);
}

export function standingRequestOf(directory: FleetDirectory): StandingRequest {
  const [fleet, file] = [directory.read(), receiptFileOf(directory)];
  const { machine: name, site, nonVoting } = fleet;
  const runtime = readPersistedMachine(agentDirectoryOf(fleet))?.runtime ?? '';
  const processes = ensureProcessKeys(directory.directory, nonVoting !== undefined, runtime);
  const settings = nonVoting
    ? directory.readMachines().find((record) => record.name === name)?.settings
    : directory.readSettings().machineFlags;
  return {
    machine: { name, site, nonVoting, settings, ...processes },
    receipt: existsSync(file) ? readFileSync(file, 'utf8') : undefined,
    isRevoked: readStanding(agentDirectoryOf(fleet)) === 'Revoked',
  };
}

/** One line with the cause and the fix. Undefined for a member. */
export function describeStanding(standing: Standing, { machine, site, nonVoting }: Fleet): string | undefined {
  const unknown = `the control plane does not know ${machine}, as after a restore, so it runs as if offline`;
  const approve = `run \`${commandLine('enrolment', ['approve', machine])}\` on a control-plane node`;
  const token = commandLine('machines', ['token', ...(site ? ['--site', site] : nonVoting ? ['--non-voting'] : [])]);
  return {
    Member: undefined,
    Unknown: `${unknown}: run \`${token}\` on a control-plane node, and the printed command here`,
    Pending: `${unknown}: ${approve}`,
    Denied: `an administrator has denied the return of ${machine}, so it runs as if offline: to admit it, ${approve}`,
    Revoked: `${machine} was removed from the cluster, and its key is revoked: copy its volumes, then run \`${commandLine('reset')}\``,
  }[standing];
}
