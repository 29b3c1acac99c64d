/** Decides how a voting node repairs one of its own parts. Pure. */
import type { PartHealth } from '../../schemas/fleet/member-health.js';
import { findPrimaryCopy, type StoreSurvey } from '../store/compare-copies.js';

/** A process that exits this often in a row, although its disk has room, will not start with its files. */
const CRASHES_MIN = 3;
/** Far longer than a server needs to respond, or to reconnect to healthy peers. */
const SERVER_PATIENCE_MS = 20_000;
/** For Troupe's own processes, which may be starting or overloaded, and for servers whose peers may be at fault. */
const LONG_PATIENCE_MS = 60_000;
const PATIENCE_MAX_MS = 15 * 60_000;

const SERVERS: readonly string[] = ['redis', 'nats', 'voter'];

/** What has happened since the part last worked. */
export interface Breakdown {
  /** How long the same process has been observed to fail. */
  readonly failingMs: number;
  /** Exits since the last repair, or since the disk was last full. */
  readonly crashes: number;
  readonly restarts: number;
  readonly recopies: number;
}

export interface Surroundings {
  /** All parts of this node. */
  readonly parts: Readonly<Record<string, PartHealth>>;
  readonly isDiskFull: boolean;
  /** Redis, etcd, NATS and the failover manager work on both other nodes. */
  readonly areOthersHealthy: boolean;
  /** See `isStoreElsewhere`. */
  readonly isStoreElsewhere: boolean;
}

/** `recopy` sets the part's files aside, so that it copies them again from the other nodes. */
export type Repair = 'restart' | 'recopy';

export function nextRepair(name: string, breakdown: Breakdown, around: Surroundings): Repair | undefined {
  const { isWorking, isAnswering, isCatchingUp } = around.parts[name]!;
  if (isWorking || isCatchingUp || isAnswering === undefined) return undefined;
  const mayRecopy = !around.isDiskFull && hasOtherCopies(name, around);
  // A new copy can be damaged before it is ever seen to work, so the repair is repeated, but ever more rarely.
  const keepsExiting = !isAnswering && breakdown.crashes >= CRASHES_MIN * 2 ** breakdown.recopies;
  if (keepsExiting && mayRecopy) return 'recopy';
  const patienceMs = isAnswering ? patienceWithFailing(name, around) : patienceWithHung(name, around);
  if (patienceMs === undefined) return undefined;
  if (breakdown.failingMs < Math.min(PATIENCE_MAX_MS, patienceMs * 2 ** breakdown.restarts)) return undefined;
  const mayBeFiles = name === 'voter' || !isAnswering;
  return breakdown.restarts > breakdown.recopies && mayBeFiles && mayRecopy ? 'recopy' : 'restart';
}

/** Whether another node runs the elected primary, so that this node's copy has no acknowledged write of its own. */
export function isStoreElsewhere(survey: StoreSurvey, me: string): boolean {
  const primary = findPrimaryCopy(survey);
  return primary !== undefined && primary.name !== me;
}

function hasOtherCopies(name: string, around: Surroundings): boolean {
  if (name === 'redis') return around.isStoreElsewhere;
  return name === 'voter' && around.areOthersHealthy;
}

/** A restart deletes nothing. Hosts and gateways wait for the servers, so they are blamed only if those work. */
function patienceWithHung(name: string, { parts, areOthersHealthy }: Surroundings): number | undefined {
  if (SERVERS.includes(name) || name === 'keeper') return areOthersHealthy ? SERVER_PATIENCE_MS : LONG_PATIENCE_MS;
  return SERVERS.every((server) => parts[server]?.isWorking !== false) ? LONG_PATIENCE_MS : undefined;
}

/** A server that responds but is out of step is at fault only if all that it depends on works. */
function patienceWithFailing(name: string, { parts, areOthersHealthy }: Surroundings): number | undefined {
  if (!SERVERS.includes(name) || !areOthersHealthy) return undefined;
  return name !== 'redis' || parts['keeper']?.isWorking ? SERVER_PATIENCE_MS : undefined;
}
