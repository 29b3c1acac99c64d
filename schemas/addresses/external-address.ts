/** A node's external IP address: where machines outside its network reach it. It need not be on an interface. */
import { ipText, parseIp } from '../go/ip-address.js';
import type { Node } from '../meta/object.js';

export const EXTERNAL_ADDRESS_FLAG = '--node-external-ip';

/** Unspecified, loopback, link-local, multicast and reserved addresses. */
const UNREACHABLE = /^(?:0|127|169\.254|22[4-9]|2[3-5]\d)\./;

export function findExternalAddressProblem(text: string): string | undefined {
  const ip = parseIp(text);
  if (ip?.family !== 'IPv4' || ipText(ip) !== text) return 'Must be one IPv4 address, such as 203.0.113.7.';
  return UNREACHABLE.test(text) ? 'Must be an address at which other machines can reach this one.' : undefined;
}

/** Ignores addresses that the flag would refuse, because a node writes its own status. */
export const externalAddressOf = ({ status }: Node): string | undefined =>
  status?.addresses?.find(({ type, address }) => type === 'ExternalIP' && !findExternalAddressProblem(address))
    ?.address;
