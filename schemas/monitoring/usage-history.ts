/** The responses of `GET /troupe/v1/history/pods` and `/troupe/v1/history/nodes`. */
import type { NodeFailure } from '../messages/node-queries.js';

export interface UsageInterval {
  /** The end of the last sample in the interval, in RFC 3339. */
  readonly time: string;
  /** The time that was measured. The means cover only this. */
  readonly seconds: number;
  readonly cpuCores: number;
  readonly cpuCoresMax: number;
  /** The working set. */
  readonly memoryBytes: number;
  readonly memoryBytesMax: number;
  /** The fraction of scheduling periods in which the CPU limit was reached. Absent without a limit. */
  readonly throttledFraction?: number;
  /** This and the next are totals. Absent for containers, and for pods in the host network. */
  readonly receivedBytes?: number;
  readonly sentBytes?: number;
}

export interface UsageSeries {
  /** All points merged. Absent if there are none. */
  readonly total?: UsageInterval | undefined;
  /** Oldest first. An interval without a sample has no point. */
  readonly points: readonly UsageInterval[];
}

export interface Restart {
  readonly time: string;
  readonly container: string;
  readonly count: number;
  readonly exitCode?: number | undefined;
  readonly oomKilled: boolean;
}

/** The history of a pod, or of a node, which has only `node` and the series. */
export interface UsageHistory extends UsageSeries {
  readonly node: string;
  readonly namespace?: string;
  readonly pod?: string;
  readonly uid?: string;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly restarts?: readonly Restart[];
  readonly containers?: readonly (UsageSeries & { readonly name: string })[] | undefined;
}

export interface UsageHistoryList {
  readonly since: string;
  readonly until: string;
  readonly stepSeconds: number;
  readonly items: readonly UsageHistory[];
  /** Items are missing because the response would be too large. */
  readonly truncated: boolean;
  readonly failures: readonly NodeFailure[];
}
