/** Converts the addresses of a generated cluster to IPv6. */
import { PAIRED_BITS, PairedAddresses } from '../../../networking/services/paired-addresses.js';

const six = new PairedAddresses('the model');

/** The same with addresses of IPv6, in whatever is told or said: all that is there is at both. */
export function withIpv6<Told>(told: Told): Told {
  const text = JSON.stringify(told).replaceAll(
    /(\d+\.\d+\.\d+\.\d+)(?:\/(\d+))?/g,
    (_, address: string, bits?: string) => `${six.of(address)}${bits ? `/${Number(bits) + PAIRED_BITS}` : ''}`,
  );
  return JSON.parse(text) as Told;
}
