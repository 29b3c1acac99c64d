/** A pod's usage of the resources that a node can run out of. Pure. */
import type { Pod } from '../../schemas/meta/object.js';
import { amountsOf, podRequests } from '../../schemas/kinds/pod/pod-requests.js';
import type { EvictionResource } from './thresholds.js';

export interface ContainerUse {
  readonly name: string;
  readonly memoryBytes: number;
  /** The size of the container's writable layer. */
  readonly layerBytes: number;
  readonly logBytes: number;
}

export interface VolumeUse {
  readonly name: string;
  readonly bytes: number;
  readonly inodes: number;
}

export interface PodFootprintUsage {
  readonly memoryBytes: number;
  readonly processes: number;
  readonly containers: readonly ContainerUse[];
  /** The volumes on the node's own disk. */
  readonly volumes: readonly VolumeUse[];
}

export interface UsingPod {
  readonly pod: Pod;
  /** Undefined if the usage could not be measured. */
  readonly use: PodFootprintUsage | undefined;
}

/**
 * Which part of a pod's disk usage to count: `all` on a single filesystem, otherwise the image filesystem or the rest.
 */
export type DiskPart = 'all' | 'images' | 'others';

export const sumOf = <T>(all: readonly T[], valueOf: (each: T) => number): number =>
  all.reduce((sum, each) => sum + valueOf(each), 0);

export function diskBytesOf({ containers, volumes }: PodFootprintUsage, part: DiskPart): number {
  const layers = part === 'others' ? 0 : sumOf(containers, ({ layerBytes }) => layerBytes);
  if (part === 'images') return layers;
  return layers + sumOf(containers, ({ logBytes }) => logBytes) + sumOf(volumes, ({ bytes }) => bytes);
}

/** Pod-level requests, if present, replace those of the containers. */
export function requestOf({ spec }: Pod, resource: EvictionResource): number {
  const { overhead, ...without } = spec;
  const whole = { ...spec.resources?.requests, ...spec.resources?.limits };
  const requests = Object.keys(whole).length > 0 ? amountsOf(spec.resources?.requests) : podRequests(without);
  const request = requests[resource] ?? 0;
  return request > 0 ? request + (amountsOf(overhead)[resource] ?? 0) : 0;
}
