/** Derives a node's external IP address from the address of its public endpoint, and waits for its Node to report one. */
import { lookup } from 'node:dns/promises';
import { isIPv4 } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { externalAddressOf, findExternalAddressProblem } from '../../schemas/addresses/external-address.js';
import type { ControlPlaneNode } from '../../schemas/fleet/machines.js';
import type { Node } from '../../schemas/meta/object.js';
import { commandLine } from '../../server/process/command-line.js';
import { type MachinesOptions, withCluster } from '../state/cluster-access.js';

/** The gateway and the node agent restart. */
const RESTART_DEADLINE_MS = 120_000;
const POLL_MS = 500;
const PRIVATE = /^(?:10|172\.(?:1[6-9]|2\d|3[01])|192\.168)\./;

/** Resolves with no address if the name is unknown. */
export type Resolve = (name: string) => Promise<readonly string[]>;

export interface DerivedAddress {
  readonly address?: string;
  /** Why there is no address. */
  readonly reason?: string;
}

const resolveIpv4: Resolve = (name) =>
  lookup(name, { all: true, family: 4 }).then(
    (found) => found.map(({ address }) => address),
    () => [],
  );

const hostOf = (address: string | undefined): string | undefined => address?.split(':')[0];

/** `publicAddress` is `HOST:PORT`. An address that one of the `others` uses too is a load balancer's. */
export async function deriveExternalAddress(
  publicAddress: string,
  others: readonly ControlPlaneNode[],
  resolve: Resolve = resolveIpv4,
): Promise<DerivedAddress> {
  const host = hostOf(publicAddress)!;
  const [address, ...more] = new Set(isIPv4(host) ? [host] : await resolve(host));
  if (address === undefined) return { reason: `${host} has no IPv4 address here` };
  if (more.length > 0) return { reason: `${host} has several addresses` };
  // Inside a cloud, a machine's public name often resolves to its private address.
  if (findExternalAddressProblem(address) !== undefined || (address !== host && PRIVATE.test(address)))
    return { reason: `${address} is not a public address` };
  const sharer = others.find(
    ({ publicEndpoint: other }) => hostOf(other?.address) === host || other?.externalAddress === address,
  );
  if (!sharer) return { address };
  const again = sharer.publicEndpoint?.externalAddress
    ? `. Run this command on ${sharer.name} again, to take it from that node too`
    : '';
  return { reason: `${sharer.name} uses ${host} too${again}` };
}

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
