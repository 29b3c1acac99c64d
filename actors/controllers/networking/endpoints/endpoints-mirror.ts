/** Converts manually managed Endpoints into groups for EndpointSlices. Pure. */
import type { IpFamily } from '../../../../schemas/go/ip-address.js';
import { ipText, parseIp } from '../../../../schemas/go/ip-address.js';
import type { SliceGroup } from './next-slices.js';
import type { Endpoint } from './slice-view.js';
import { type Address, packSubsets, type Port, unpackSubsets, type Subset } from './subsets.js';

export const MIRRORED_MAX = 1_000;

export interface MirrorResult {
  readonly groups: readonly SliceGroup[];
  /** Number of invalid IP addresses. */
  readonly invalid: number;
  /** Number of addresses beyond the limit per subset. */
  readonly tooMany: number;
}

interface Placed {
  readonly family: IpFamily;
  readonly endpoint: Endpoint;
}

function parseAddress({ ip: text, hostname, nodeName, targetRef }: Address, ready: boolean): Placed | undefined {
  const ip = parseIp(text);
  if (!ip) return undefined;
  const more = { ...(hostname && { hostname }), ...(targetRef && { targetRef }), ...(nodeName && { nodeName }) };
  return { family: ip.family, endpoint: { addresses: [ipText(ip)], conditions: { ready }, ...more } };
}

const slicePortOf = ({ name = '', protocol = 'TCP', port, appProtocol }: Port) => ({
  name,
  protocol,
  port,
  ...(appProtocol && { appProtocol }),
});

function mirrorOf({ addresses = [], notReadyAddresses = [], ports = [] }: Subset): MirrorResult {
  const all = [
    ...addresses.map((address) => parseAddress(address, true)),
    ...notReadyAddresses.map((address) => parseAddress(address, false)),
  ];
  const valid = all.filter((endpoint) => endpoint !== undefined);
  const byFamily = Map.groupBy(valid.slice(0, MIRRORED_MAX), ({ family }) => family);
  const groups = [...byFamily].map(([addressType, some]) => ({
    addressType,
    ports: ports.map(slicePortOf),
    endpoints: some.map(({ endpoint }) => endpoint),
  }));
  return { groups, invalid: all.length - valid.length, tooMany: Math.max(0, valid.length - MIRRORED_MAX) };
}

export function mirrorSubsets(subsets: readonly Subset[] | undefined): MirrorResult {
  const parts = packSubsets(unpackSubsets(subsets)).map(mirrorOf);
  return {
    groups: parts.flatMap(({ groups }) => groups),
    invalid: parts.reduce((sum, { invalid }) => sum + invalid, 0),
    tooMany: parts.reduce((sum, { tooMany }) => sum + tooMany, 0),
  };
}
