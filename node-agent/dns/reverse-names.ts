/** Parses reverse DNS names: `5.1.200.10.in-addr.arpa` and the 32 digits under `ip6.arpa`. Pure. */
import { isIPv4 } from 'node:net';
import { ipText, parseIp } from '../../schemas/go/ip-address.js';

/** Returns the address in Kubernetes' canonical form, or undefined for any other name. */
export function addressOfReverse(name: string): string | undefined {
  if (name.endsWith('.in-addr.arpa')) {
    const address = name.slice(0, -'.in-addr.arpa'.length).split('.').reverse().join('.');
    return isIPv4(address) ? address : undefined;
  }
  if (!/^([0-9a-f]\.){32}ip6\.arpa$/.test(name)) return undefined;
  const digits = name.slice(0, 63).split('.').reverse().join('');
  return ipText(parseIp(digits.match(/.{4}/g)!.join(':'))!);
}
