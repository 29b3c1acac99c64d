/** Derives a node's external IP address from the address of its public endpoint. */
import { lookup } from 'node:dns/promises';
import { isIPv4 } from 'node:net';
import { findExternalAddressProblem } from '../../schemas/addresses/external-address.js';
import type { ControlPlaneNode } from '../../schemas/fleet/machines.js';
import type { PublicEndpoint } from '../../schemas/fleet/public-endpoint.js';

const PRIVATE = /^(?:10|172\.(?:1[6-9]|2\d|3[01])|192\.168)\./;

/** Resolves with no address if the name is unknown, or if DNS does not answer. */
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

const hostOf = (address: string): string => address.split(':')[0]!;

/**
 * `publicAddress` is `HOST:PORT`. An address that one of the `others` uses too is a load balancer's. A name that no longer
 * resolves keeps the address that its endpoint has.
 */
export async function deriveExternalAddress(
  publicAddress: string,
  before: PublicEndpoint | undefined,
  others: readonly ControlPlaneNode[],
  resolve: Resolve = resolveIpv4,
): Promise<DerivedAddress> {
  const host = hostOf(publicAddress);
  const addressesOf = async (name: string, known: PublicEndpoint | undefined): Promise<readonly string[]> => {
    const found = isIPv4(name) ? [name] : await resolve(name);
    const last = hostOf(known?.address ?? '') === name ? known?.externalAddress : undefined;
    return found.length === 0 && last !== undefined ? [last] : found;
  };
  const [address, ...more] = new Set(await addressesOf(host, before));
  if (address === undefined) return { reason: `${host} has no IPv4 address here` };
  if (more.length > 0) return { reason: `${host} has several addresses` };
  // Inside a cloud, a machine's public name often resolves to its private address.
  if (findExternalAddressProblem(address) !== undefined || (address !== host && PRIVATE.test(address)))
    return { reason: `${address} is not a public address` };
  const theirs = await Promise.all(
    others.map(
      async ({ publicEndpoint: other }): Promise<readonly string[]> =>
        other?.address ? addressesOf(hostOf(other.address), other) : [],
    ),
  );
  const sharer = others.find(
    ({ publicEndpoint: other }, index) => hostOf(other?.address ?? '') === host || theirs[index]!.includes(address),
  );
  if (!sharer) return { address };
  const again = sharer.publicEndpoint?.externalAddress
    ? `. Run this command on ${sharer.name} again, to take it from that node too`
    : '';
  return { reason: `${sharer.name} uses ${address} too${again}` };
}
