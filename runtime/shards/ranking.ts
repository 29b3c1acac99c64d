/**
 * Assigns shards to hosts by rendezvous hashing. All hosts compute the same ranking, and a host that joins or leaves
 * moves only the shards for which it ranks first.
 */
import { controllerType, slotOf, hashOf } from '../snapshots/slots.js';

/**
 * The home of all actors and controllers that inspect every pod change. Placing them on one host spares the other hosts
 * from parsing those changes. Do not edit the text: it is hashed, so a change would move these shards during a rolling
 * upgrade.
 */
export const podsHome = 'followers of pods';

/** Maps a shard (`type#slot`) to its home, if it has one. Shards with the same home are placed on the same host. */
export type Homes = ReadonlyMap<string, string>;

interface HomeDeclaration {
  readonly type: string;
  /** Homes by actor name. */
  readonly homes?: Readonly<Record<string, string>>;
}

/** Collects the homes that actors and controllers declare. */
export function collectHomes(
  actors: Iterable<HomeDeclaration>,
  controllers: Iterable<{ readonly name: string; readonly home?: string | undefined }>,
): Homes {
  const homes = new Map<string, string>();
  for (const { type, homes: declared = {} } of actors)
    for (const [name, home] of Object.entries(declared)) homes.set(`${type}#${slotOf(type, name)}`, home);
  for (const { name, home } of controllers) if (home !== undefined) homes.set(`${controllerType(name)}#0`, home);
  return homes;
}

/**
 * Returns the host that should own the shard, or undefined if there are no hosts. `hosts` are stable names, in any
 * order.
 */
export function firstRanked(hosts: Iterable<string>, type: string, slot: number, homes: Homes): string | undefined {
  const shard = `${type}#${slot}`;
  const ranked = homes.get(shard) ?? shard;
  let first: string | undefined;
  let highest = -1;
  for (const host of hosts) {
    const score = scoreOf(`${host}\0${ranked}`);
    if (score < highest || (score === highest && first !== undefined && host > first)) continue;
    first = host;
    highest = score;
  }
  return first;
}

/** Work that one host has already, counted in shards. */
export interface OtherLoad {
  readonly host: string | undefined;
  readonly shards: number;
}

/**
 * Returns a host for each of `count` shards, so that no host has two more than another. Each shard goes to the host that
 * ranks first among those with room.
 */
export function spreadEvenly(
  hosts: readonly string[],
  family: string,
  count: number,
  other?: OtherLoad,
): readonly string[] {
  const extra = other?.shards ?? 0;
  const total = count + extra;
  if (extra > total / hosts.length)
    return spreadEvenly(
      hosts.filter((host) => host !== other!.host),
      family,
      count,
    );
  const loads = new Map(hosts.map((host) => [host, host === other?.host ? extra : 0]));
  const evenly = total - (total % hosts.length);
  return Array.from({ length: hosts.length === 0 ? 0 : count }, (_, slot) => {
    const loadMax = evenly / hosts.length + (slot + extra < evenly ? 0 : 1);
    const withRoom = hosts.filter((host) => loads.get(host)! < loadMax);
    const host = firstRanked(withRoom, family, slot, new Map())!;
    loads.set(host, loads.get(host)! + 1);
    return host;
  });
}

/** FNV-1a with a finalizer that mixes the last characters into all bits, so that adjacent slots rank independently. */
function scoreOf(text: string): number {
  let hash = hashOf(text);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
