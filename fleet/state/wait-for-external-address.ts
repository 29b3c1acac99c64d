/** Waits until a machine has applied a change of its external IP address. */
import { Pending, waitFor } from '../../client/wait-for.js';
import { type Clock, ForegroundClock } from '../../runtime/process/clock.js';
import { externalAddressOf } from '../../schemas/addresses/external-address.js';
import type { Node } from '../../schemas/meta/object.js';
import { commandLine } from '../../server/process/command-line.js';
import { type MachinesOptions, withCluster } from './cluster-access.js';

/** The gateway and the node agent restart. */
const RESTART_DEADLINE_MS = 120_000;
const POLL_MS = 500;

/** Throws one line at the deadline. */
export function waitForExternalAddress(
  options: MachinesOptions,
  name: string,
  wanted: string | undefined,
): Promise<void> {
  const read = (): Promise<Node> => withCluster(options, (_, client) => client.get<Node>(`/api/v1/nodes/${name}`));
  return pollExternalAddress(read, name, wanted, new ForegroundClock());
}

export async function pollExternalAddress(
  read: () => Promise<Node>,
  name: string,
  wanted: string | undefined,
  clock: Clock,
): Promise<void> {
  let last: Node | Error | undefined;
  const doctor = commandLine('doctor');
  const timeoutMessage = (): string =>
    last instanceof Error
      ? `the change is stored, but node ${name} cannot be read (${last.message}): run \`${doctor}\``
      : `the change is stored, but the external IP of node ${name} has not changed: run \`${commandLine('upgrade')}\` there if it is outdated, or else \`${doctor}\``;
  await waitFor({ deadlineMs: RESTART_DEADLINE_MS, intervalMs: POLL_MS, clock, timeoutMessage }, async () => {
    last = await read().catch((error: Error) => error);
    return last instanceof Error || externalAddressOf(last) !== wanted ? new Pending() : undefined;
  });
}
