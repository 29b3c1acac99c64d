import type { Fleet } from '../../schemas/fleet/machines.js';
import type { SettingFlags } from '../../schemas/fleet/settings.js';
import { parseIp } from '../../schemas/go/ip-address.js';
import { parseBalancerPool } from '../../schemas/addresses/balancer-pool.js';
import { joinLists } from '../../server/flags/list-flag.js';

export type SharedAddresses = Pick<Fleet, 'storeAddress' | 'apiAddress'>;

/** Pairs of a flag and its address. */
export const entriesOf = ({ storeAddress, apiAddress }: SharedAddresses): (readonly [string, string])[] => [
  ...(storeAddress ? [['--store-address', storeAddress.address] as const] : []),
  ...(apiAddress ? [['--api-address', apiAddress.address] as const] : []),
];

/** Returns one line for each control-plane address that the load balancer pool could assign to a Service. Pure. */
export function poolProblems(fleet: Fleet, flags: SettingFlags): readonly string[] {
  const text = joinLists(flags['--load-balancer-pool']);
  const pool = text === undefined ? [] : parseBalancerPool(text);
  if (typeof pool === 'string') return [pool];
  const machines = fleet.controlMachines.map(({ name, address }) => [`the address of ${name},`, address] as const);
  return [...entriesOf(fleet), ...machines].flatMap(([what, address]) => {
    const value = parseIp(address)?.value ?? -1n;
    const isInPool = pool.some(({ first, last }) => first <= value && value <= last);
    return isInPool ? `--load-balancer-pool contains ${what} ${address}: choose a pool without it` : [];
  });
}
