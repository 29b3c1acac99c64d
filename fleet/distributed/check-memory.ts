/** Refuses more hosts and nodes than this machine and its Docker Engine can hold. Pure. */
import { HOSTS_MAX } from '../../server/flags/hosts-flag.js';

export interface Memory {
  readonly machineBytes: number;
  /** Set if the nodes run on another machine, such as Docker Desktop's. */
  readonly engineBytes?: number | undefined;
}

/** Each node has routes to all others, and the supervisor polls each. */
const NODES_MAX = 32;

const MEGABYTE = 1_000_000;
/** A process with a few pods takes about this much. NATS, Redis and the supervisor together count as one. */
const PROCESS_BYTES = 150 * MEGABYTE;
/** The rest is for pods and for the system. */
const USABLE_SHARE = 0.75;

/** Throws a one-line Error. */
export function assertFits(hosts: number, nodes: number, { machineBytes, engineBytes }: Memory): void {
  if (hosts > HOSTS_MAX) throw new Error(`a cluster on one machine has at most ${HOSTS_MAX} hosts`);
  if (nodes > NODES_MAX)
    throw new Error(
      `a cluster with --hosts has at most ${NODES_MAX} nodes; for more simulated ones, start a cluster without --hosts`,
    );
  const controlPlane = hosts + 2;
  if (engineBytes === undefined) return assertRoom(controlPlane + nodes, machineBytes, 'this machine');
  assertRoom(controlPlane, machineBytes, 'this machine');
  assertRoom(nodes, engineBytes, "the Docker Engine's machine");
}

function assertRoom(processes: number, bytes: number, place: string): void {
  const neededBytes = (processes * PROCESS_BYTES) / USABLE_SHARE;
  if (neededBytes <= bytes) return;
  const excess = Math.ceil(((neededBytes - bytes) * USABLE_SHARE) / PROCESS_BYTES);
  throw new Error(
    `the cluster would need ${gigabytes(neededBytes)} of memory, but ${place} has ${gigabytes(bytes)}: use ${excess} fewer hosts or nodes`,
  );
}

const gigabytes = (bytes: number): string => `${(bytes / (1_000 * MEGABYTE)).toFixed(1)} GB`;
