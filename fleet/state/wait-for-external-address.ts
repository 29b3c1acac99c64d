/** Waits until a machine has applied a change of its external IP address. */
import { setTimeout as pause } from 'node:timers/promises';
import { externalAddressOf } from '../../schemas/addresses/external-address.js';
import type { Node } from '../../schemas/meta/object.js';
import { commandLine } from '../../server/process/command-line.js';
import { type MachinesOptions, withCluster } from './cluster-access.js';

/** The gateway and the node agent restart. */
const RESTART_DEADLINE_MS = 120_000;
const POLL_MS = 500;

/** Throws one line at the deadline. */
export async function waitForExternalAddress(
  options: MachinesOptions,
  name: string,
  wanted: string | undefined,
): Promise<void> {
  const read = () => withCluster(options, (_, client) => client.get<Node>(`/api/v1/nodes/${name}`));
  for (const endMs = performance.now() + RESTART_DEADLINE_MS; performance.now() < endMs; await pause(POLL_MS)) {
    const node = await read().catch(() => undefined);
    if (node && externalAddressOf(node) === wanted) return;
  }
  throw new Error(
    `the change is stored, but the external IP of node ${name} has not changed: run \`${commandLine('upgrade')}\` there if it runs an earlier version, or else \`${commandLine('doctor')}\``,
  );
}
