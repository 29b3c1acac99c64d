/** Waits until a machine has applied a change of its external IP address. */
import { type Clock, ForegroundClock, sleep } from '../../runtime/process/clock.js';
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
  for (const endMs = clock.monotonic() + RESTART_DEADLINE_MS; clock.monotonic() < endMs; await sleep(clock, POLL_MS)) {
    last = await read().catch((error: Error) => error);
    if (!(last instanceof Error) && externalAddressOf(last) === wanted) return;
  }
  const doctor = commandLine('doctor');
  throw new Error(
    last instanceof Error
      ? `the change is stored, but node ${name} cannot be read (${last.message}): run \`${doctor}\``
      : `the change is stored, but the external IP of node ${name} has not changed: run \`${commandLine('upgrade')}\` there if it is outdated, or else \`${doctor}\``,
  );
}
