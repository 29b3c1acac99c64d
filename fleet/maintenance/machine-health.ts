/** What `troupe status` and `troupe doctor` report about the processes of this machine. */
import { type Fleet, troupeProcesses } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import { hasSystemd } from '../install/machine-plan.js';
import { describeRunningOriginal } from '../join/find-original.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { describeLostAddress } from '../state/own-address.js';
import { describeDamagedCa } from '../state/stored-pems.js';
import { readProcessStatus } from '../state/process-status.js';
import { agentDirectoryOf, describeStanding } from '../state/own-standing.js';
import { readRefusal } from '../../server/node/refusal-file.js';
import { readStanding } from '../../server/node/standing-file.js';
import { readExclusion } from '../state/exclusion.js';

export function describeStopped({ machine, cluster }: Fleet): string {
  const start = hasSystemd() ? 'systemctl start troupe-machine' : commandLine('run');
  return `${machine} belongs to the cluster ${cluster}, but its processes are stopped: run \`${start}\` to start them`;
}

/** Like `machineProblems`, but tells a copy of a running node from one whose address has changed. */
export async function findMachineProblems(directory: FleetDirectory): Promise<readonly string[]> {
  const fleet = directory.read();
  const damage = describeDamagedCa(directory, fleet);
  if (damage !== undefined) return [damage, ...machineProblems(fleet)];
  const copy = await describeRunningOriginal(fleet, directory);
  if (copy === undefined) return machineProblems(fleet);
  const refusal = readRefusal(agentDirectoryOf(fleet));
  const fix = `switch this one off, or run \`${commandLine('reset')}\` here and join under a new name`;
  return [`${copy}: ${fix}`, ...(refusal === undefined ? [] : [refusal])];
}

/** Returns one line for each process that is not ready. Needs root. */
export function machineProblems(fleet: Fleet): readonly string[] {
  const exclusion = readExclusion(fleet);
  if (exclusion !== undefined) return [exclusion];
  const lostAddress = describeLostAddress(fleet);
  const ofAgent = readRefusal(agentDirectoryOf(fleet));
  // A copy of a control-plane node lacks the address too, but must not be told to change it.
  if (lostAddress !== undefined) return [ofAgent ?? lostAddress];
  const refusal = describeStanding(readStanding(agentDirectoryOf(fleet)), fleet) ?? ofAgent;
  if (refusal !== undefined) return [refusal];
  const { ready, last } = readProcessStatus(fleet.data);
  const pending = troupeProcesses(fleet).filter((name) => !ready.includes(name));
  return pending.map((name) => `the ${name} process is not ready: ${last[name] ?? 'no output yet'}`);
}
