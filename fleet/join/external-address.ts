/** Derives a node's external IP address from the address of its public endpoint. */
import { lookup } from 'node:dns/promises';
import { isIPv4 } from 'node:net';
import type { ControlPlaneNode } from '../../schemas/fleet/machines.js';
import { findExternalAddressProblem } from '../../schemas/addresses/external-address.js';

/** Resolves with no address if the name is unknown. */
export type Resolve = (name: string) => Promise<readonly string[]>;

const resolveIpv4: Resolve = (name) =>
  lookup(name, { all: true, family: 4 }).then(
    (found) => found.map(({ address }) => address),
    () => [],
  );

const hostOf = (address: string | undefined): string | undefined => address?.split(':')[0];

/** Returns undefined unless `HOST:PORT` stands for one address that none of the `others` uses, as a load balancer's. */
export async function deriveExternalAddress(
  publicAddress: string,
  others: readonly ControlPlaneNode[],
  resolve: Resolve = resolveIpv4,
): Promise<string | undefined> {
  const host = hostOf(publicAddress)!;
  const [address, ...more] = new Set(isIPv4(host) ? [host] : await resolve(host));
  if (address === undefined || more.length > 0 || findExternalAddressProblem(address) !== undefined) return undefined;
  const isShared = ({ publicEndpoint: other }: ControlPlaneNode): boolean =>
    hostOf(other?.address) === host || other?.externalAddress === address;
  return others.some(isShared) ? undefined : address;
}
