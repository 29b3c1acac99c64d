/** The port to what the machine, its pods and their containers use. Totals count from the beginning of what is measured. */
import type { Container, Pod } from '../../schemas/meta/object.js';
import type { ContainerState } from '../containers/container-runtime.js';

export interface Usage {
  readonly cpuSeconds: number;
  readonly memoryBytes: number;
  /** Without what the kernel would give back at once. */
  readonly workingSetBytes: number;
  readonly rssBytes: number;
  readonly swapBytes: number;
  /** Only where it was asked for. */
  readonly details?: UsageDetails | undefined;
}

/** What costs more files to read. */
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
  /** Absent where the kernel doesn't measure it. */
  readonly pressure?: Readonly<Record<PressedResource, Pressure>> | undefined;
}

export interface MemoryDetails {
  readonly cacheBytes: number;
  readonly mappedFileBytes: number;
  readonly activeFileBytes: number;
  readonly inactiveFileBytes: number;
  readonly peakBytes: number;
  /** How often it wanted more than its limit. */
  readonly limitHits: number;
  readonly pageFaults: number;
  readonly majorPageFaults: number;
  readonly oomKills: number;
}

export type PressedResource = 'cpu' | 'memory' | 'io';

/** How long some, or all, of its tasks have waited for a resource. */
export interface Pressure {
  readonly waitingSeconds: number;
  readonly stalledSeconds: number;
}

export interface DiskTraffic {
  /** `/dev/sda`. */
  readonly device: string;
  readonly readBytes: number;
  readonly writtenBytes: number;
  readonly reads: number;
  readonly writes: number;
}

export interface NetworkTraffic {
  /** `eth0`. */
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
  /** Where the machine counts what its containers use; undefined where it has no cgroups. */
  readonly cgroup: string | undefined;
  readonly containers: readonly MeteredContainer[];
}

export interface MeteredContainer {
  readonly state: ContainerState;
  readonly spec: Container;
}

export interface PodUsage {
  readonly whole: Usage;
  /** One for each container, in their order. Zeros for what is not there any more. */
  readonly containers: readonly Usage[];
  readonly network: readonly NetworkTraffic[];
}

export interface MachineUsage {
  readonly startedAtMs: number;
  readonly usage: Usage;
  readonly network: readonly NetworkTraffic[];
}

export interface UsageReader {
  /** `pods`: all that run on it. */
  machine(pods: readonly MeteredPod[], withDetails: boolean): Promise<MachineUsage>;
  pod(pod: MeteredPod, withDetails: boolean): Promise<PodUsage>;
  /** Of the disk that holds a folder; of the one that the node's pods fill where none is named. */
  disk(folder?: string): Promise<DiskUsage>;
}
