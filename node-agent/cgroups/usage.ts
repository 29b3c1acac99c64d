/**
 * The port for reading the resource usage of the machine, pods and containers. Counters are cumulative since the start
 * of the machine, pod or container.
 */
import type { Container, Pod } from '../../schemas/meta/object.js';
import type { ContainerState } from '../containers/container-runtime.js';

export interface Usage {
  readonly cpuSeconds: number;
  readonly memoryBytes: number;
  /** Excludes memory that the kernel can reclaim immediately. */
  readonly workingSetBytes: number;
  readonly rssBytes: number;
  readonly swapBytes: number;
  /** Present only if details were requested. */
  readonly details?: UsageDetails | undefined;
}

/** Statistics that require reading additional files. */
export interface UsageDetails {
  readonly cpuUserSeconds: number;
  readonly cpuSystemSeconds: number;
  readonly throttling: {
    readonly periods: number;
    readonly throttledPeriods: number;
    readonly throttledSeconds: number;
  };
  readonly memory: MemoryDetails;
  readonly processes: number;
  readonly threads: number;
  readonly disks: readonly DiskTraffic[];
  /** Absent if the kernel does not report pressure (PSI). */
  readonly pressure?: Readonly<Record<PressedResource, Pressure>> | undefined;
}

export interface MemoryDetails {
  readonly cacheBytes: number;
  readonly mappedFileBytes: number;
  readonly activeFileBytes: number;
  readonly inactiveFileBytes: number;
  readonly peakBytes: number;
  /** How often usage reached the memory limit. */
  readonly limitHits: number;
  readonly pageFaults: number;
  readonly majorPageFaults: number;
  readonly oomKills: number;
}

export type PressedResource = 'cpu' | 'memory' | 'io';

/** The time for which some tasks (waiting) or all tasks (stalled) of a cgroup waited for a resource. */
export interface Pressure {
  readonly waitingSeconds: number;
  readonly stalledSeconds: number;
}

export interface DiskTraffic {
  /** For example `/dev/sda`. */
  readonly device: string;
  readonly readBytes: number;
  readonly writtenBytes: number;
  readonly reads: number;
  readonly writes: number;
}

export interface NetworkTraffic {
  /** For example `eth0`. */
  readonly name: string;
  readonly received: PacketCounts;
  readonly sent: PacketCounts;
}

export interface PacketCounts {
  readonly bytes: number;
  readonly packets: number;
  readonly errors: number;
  readonly dropped: number;
}

export interface DiskUsage {
  readonly device: string;
  readonly capacityBytes: number;
  readonly availableBytes: number;
  readonly inodes: number;
  readonly inodesFree: number;
}

/** A running pod. */
export interface MeteredPod {
  readonly pod: Pod;
  /** The parent cgroup of the pod's containers. Undefined on a machine without cgroups. */
  readonly cgroup: string | undefined;
  /** Determines the names of the containers' cgroups. */
  readonly runtimeName?: string | undefined;
  readonly containers: readonly MeteredContainer[];
}

export interface MeteredContainer {
  readonly state: ContainerState;
  readonly spec: Container;
}

export interface PodUsage {
  readonly whole: Usage;
  /** One entry per container, in the same order. All zeros for a container that no longer exists. */
  readonly containers: readonly Usage[];
  readonly network: readonly NetworkTraffic[];
}

export interface MachineUsage {
  readonly startedAtMs: number;
  readonly usage: Usage;
  readonly network: readonly NetworkTraffic[];
}

export interface UsageReader {
  /** `pods` must list every pod that runs on the machine. */
  machine(pods: readonly MeteredPod[], withDetails: boolean): Promise<MachineUsage>;
  pod(pod: MeteredPod, withDetails: boolean): Promise<PodUsage>;
  /** Returns the usage of the disk that holds a directory. Defaults to the disk with the pods' data. */
  disk(directory?: string): Promise<DiskUsage>;
}

/** The part of a container's usage that the history records. */
export interface Counters {
  readonly cpuSeconds: number;
  readonly workingSetBytes: number;
  readonly periods: number;
  readonly throttledPeriods: number;
}

export interface PodCounters {
  /** One entry per container, in the same order. Undefined for a container that no longer exists. */
  readonly containers: readonly (Counters | undefined)[];
  readonly network: readonly NetworkTraffic[];
}

/** Reads far fewer files than `UsageReader.pod` with details, so that it can run for every pod all the time. */
export interface CounterReader {
  counters(pod: MeteredPod): Promise<PodCounters>;
}
