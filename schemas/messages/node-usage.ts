/**
 * Resource usage of a node and its pods, as the agent measures it and the node link reports it. It crosses the bus, so
 * it is plain JSON data.
 */

/** Usage counters of a container or machine. CPU time is cumulative since it started. */
export interface UsageTotals {
  readonly startedAtMs: number;
  readonly cpuSeconds: number;
  readonly workingSetBytes: number;
}

export interface ContainerTotals extends UsageTotals {
  readonly name: string;
}

/** The file system of a node's data directory. */
export interface DiskSpace {
  readonly availableBytes: number;
  readonly capacityBytes: number;
}

/** A sample taken at one instant of the machine's clock. It includes only running containers. */
export interface UsageSample extends UsageTotals {
  readonly disk?: DiskSpace;
  readonly timeMs: number;
  readonly pods: readonly { readonly uid: string; readonly containers: readonly ContainerTotals[] }[];
}

export interface ResourceUsage {
  /** Average over the window, in billionths of a core. */
  readonly cpuNanoCores: number;
  /** The working set at the end of the window. */
  readonly memoryBytes: number;
}

/** The measurement window, which ends at `timeMs`. */
export interface MeasuredWindow {
  readonly timeMs: number;
  readonly windowMs: number;
}

export interface PodUsage extends MeasuredWindow {
  readonly uid: string;
  readonly containers: readonly (ResourceUsage & { readonly name: string })[];
}

export interface NodeUsage extends MeasuredWindow, ResourceUsage {
  readonly disk?: DiskSpace;
  /** Only pods for which the CPU usage of every running container is known. */
  readonly pods: readonly PodUsage[];
}

/** An item of the node query `claims`: how full the file system of a mounted claim is. */
export interface ClaimUsage {
  readonly podUid: string;
  readonly claim: string;
  readonly usedFraction: number;
  readonly usedInodesFraction: number;
}
