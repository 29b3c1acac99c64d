/** Converts the addresses of a generated cluster to IPv6. */
import { PAIRED_BITS, PairedAddresses } from '../../../networking/services/paired-addresses.js';

const six = new PairedAddresses('the model');

/** Replaces each IPv4 address in a command or result with its IPv6 counterpart. Everything in the model has both. */
export function withIpv6<Told>(told: Told): Told {
  const text = JSON.stringify(told).replaceAll(
    /(\d+\.\d+\.\d+\.\d+)(?:\/(\d+))?/g,
    (_, address: string, bits?: string) => `${six.of(address)}${bits ? `/${Number(bits) + PAIRED_BITS}` : ''}`,
  );
  return JSON.parse(text) as Told;
}
