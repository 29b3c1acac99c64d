/** The responses of `/troupe/v1/hosts` and `/troupe/v1/actors` (docs/chaos/experiments.md). */
import type { ActorRow, HostOverview, HostReport, OwnedType, Transition } from '../messages/admin.js';

/** GET /troupe/v1/hosts: the state of all hosts at one point in time. */
export interface HostsSnapshot {
  readonly reports: readonly HostReport[];
  /** Hosts that hold a lease but did not answer: they may be frozen or disconnected. */
  readonly silent: readonly string[];
}

/** One line of a watch. The first line has all items, and each later one only those that changed. */
export interface Differences<T> {
  readonly put: readonly (T & { readonly id: string })[];
  /** IDs. */
  readonly remove: readonly string[];
  /** Set while no host responds. The items are then those last seen. */
  readonly error?: string;
}

/** An item of GET /troupe/v1/hosts?watch=true. */
export type HostItem = HostSummary | ShardGroup | HostTransition;

export interface HostSummary extends Pick<HostOverview, 'commitsPerSecond' | 'allowsChaos'> {
  readonly item: 'host';
  readonly name: string;
  /** `silent`: the host holds a lease but does not respond. */
  readonly lease: HostOverview['lease'] | 'silent';
}

export interface ShardGroup extends OwnedType {
  readonly item: 'shards';
  readonly host: string;
}

export interface HostTransition extends Transition {
  readonly item: 'transition';
  readonly host: string;
}

/** GET /troupe/v1/actors. */
export interface ActorList {
  readonly actors: readonly ActorRow[];
  /** Whether more actors match than are listed. */
  readonly hasMore: boolean;
}

/** An item of GET /troupe/v1/actors?watch=true. */
export type ActorItem = ({ readonly item: 'actor' } & ActorRow) | { readonly item: 'list'; readonly hasMore: boolean };

/** Long-lived actors come first. The order ignores queue lengths and restarts, so that rows stay in place. */
export function compareActors(a: ActorRow, b: ActorRow): number {
  const rank = ({ kind }: ActorRow): number => ['interleaving', 'controller', 'resource'].indexOf(kind);
  return rank(a) - rank(b) || compareText(a.address, b.address) || compareText(a.host, b.host);
}

const compareText = (a: string, b: string): number => Number(a > b) - Number(a < b);
