/** Stops the hosts and the gateway of a non-voting control-plane node, and starts them again. */
import { Pending, waitFor } from '../../client/wait-for.js';
import { type MachineRecord, machineSecretName } from '../../schemas/fleet/machine-record.js';
import { fetchFleetFacts } from '../join/join-client.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import type { FleetRecords } from '../state/fleet-records.js';
import { hostIn } from '../state/url-host.js';

const POLL_MS = 200;
/** The gateway and then the hosts may each take 35 s to stop. */
const STOP_DEADLINE_MS = 80_000;

/**
 * Idempotent, and does nothing for other machines. The record's own `isLeaving` is not used, because it keeps every
 * voting node from being drained or upgraded.
 */
export async function setNonVotingLeaving(name: string, isLeaving: boolean, records: FleetRecords): Promise<void> {
  const secret = machineSecretName(name);
  for (;;) {
    const stored = await records.read<MachineRecord>(secret);
    if (!stored?.value.nonVoting) return;
    const nonVoting = { ...stored.value.nonVoting, isLeaving: isLeaving || undefined };
    if (await records.replace(secret, 'machine', { ...stored.value, nonVoting }, stored.version)) return;
  }
}

/** Resolves with true when the node's processes have stopped, and with false if it does not respond. */
export async function waitUntilDrained(name: string, address: string, directory: FleetDirectory): Promise<boolean> {
  const server = `${hostIn(address)}:${directory.read().ports.join}`;
  const timeoutMessage = (): string =>
    `${name} did not stop its hosts and its gateway within ${STOP_DEADLINE_MS / 1000} s: read its log`;
  return waitFor({ deadlineMs: STOP_DEADLINE_MS, intervalMs: POLL_MS, timeoutMessage }, async () => {
    const facts = await fetchFleetFacts(server, directory.secret('ca')).catch(() => undefined);
    if (!facts) return false;
    return facts.isDrained || new Pending();
  });
}
