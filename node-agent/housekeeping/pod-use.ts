/** What a pod uses of what its machine may run out of. Pure. */
import type { Pod } from '../../schemas/meta/object.js';
import { amountsOf, podNeeds } from '../../schemas/kinds/pod/pod-needs.js';
import type { Scarce } from './thresholds.js';

export interface ContainerUse {
  readonly name: string;
  readonly memoryBytes: number;
  /** What it has written beside its volumes. */
  readonly layerBytes: number;
  readonly logBytes: number;
}

export interface VolumeUse {
  readonly name: string;
  readonly bytes: number;
  readonly inodes: number;
}

export interface PodUse {
  readonly memoryBytes: number;
  readonly processes: number;
  readonly containers: readonly ContainerUse[];
  /** Those on the machine's own disk. */
  readonly volumes: readonly VolumeUse[];
}

export interface UsingPod {
  readonly pod: Pod;
  /** Undefined where it couldn't be measured. */
  readonly use: PodUse | undefined;
}

/** What is on a disk of a pod: all where there is one for everything; else either what images' disk has of it, or the rest. */
export type DiskPart = 'all' | 'images' | 'others';

export const sumOf = <T>(all: readonly T[], one: (each: T) => number): number =>
  all.reduce((sum, each) => sum + one(each), 0);

export function diskBytesOf({ containers, volumes }: PodUse, part: DiskPart): number {
  const layers = part === 'others' ? 0 : sumOf(containers, ({ layerBytes }) => layerBytes);
  if (part === 'images') return layers;
  return layers + sumOf(containers, ({ logBytes }) => logBytes) + sumOf(volumes, ({ bytes }) => bytes);
}

/** Where a pod requests something as a whole, its containers' requests don't count. */
export function requestOf({ spec }: Pod, resource: Scarce): number {
  const { overhead, ...without } = spec;
  const whole = { ...spec.resources?.requests, ...spec.resources?.limits };
  const requests = Object.keys(whole).length > 0 ? amountsOf(spec.resources?.requests) : podNeeds(without);
  const request = requests[resource] ?? 0;
  return request > 0 ? request + (amountsOf(overhead)[resource] ?? 0) : 0;
}
