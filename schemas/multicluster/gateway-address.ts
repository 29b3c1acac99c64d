/** The address at which other members reach a member's gateway. */
import { isIp } from '../go/ip-address.js';
import { endpointIp } from '../kinds/networking/ip-rules.js';
import { dns1123Subdomain } from '../meta/names.js';

const PORT_MAX = 65_535;

/** Returns the host and the port of a gateway's address, or undefined if other members must not connect to it. */
export function parseGatewayAddress(address: string): { host: string; port: number } | undefined {
  const [, bracketed, plain, digits] = /^(?:\[(.+)\]|([^:]+)):(\d{1,5})$/.exec(address) ?? [];
  const [host, port] = [bracketed ?? plain ?? '', Number(digits)];
  const isName = /\.[a-z][^.]*$/.test(host) && !host.endsWith('.localhost') && dns1123Subdomain(host).length === 0;
  const isValid = isIp(host) ? endpointIp(host).length === 0 : isName;
  return isValid && port >= 1 && port <= PORT_MAX ? { host, port } : undefined;
}
