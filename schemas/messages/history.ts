/** Usage history, as agents store it and send it to a gateway for the node query `history`. */
import type { PodScope } from './node-queries.js';

/** The usage during `seconds` up to `endSeconds` (Unix time). Adjacent points merge without loss of means or maxima. */
export type UsagePoint = readonly [
  endSeconds: number,
  seconds: number,
  cpuMicroseconds: number,
  cpuMicrocoresMax: number,
  memoryKibMean: number,
  memoryKibMax: number,
  cpuPeriods: number,
  throttledPeriods: number,
  receivedBytes: number,
  sentBytes: number,
];

export interface RestartRecord {
  readonly timeSeconds: number;
  readonly container: string;
  /** More than 1 if the container restarted several times between two samples. */
  readonly count: number;
  /** Of the last of those runs. */
  readonly exitCode?: number | undefined;
  readonly isOutOfMemory?: boolean | undefined;
}

/** The history of one pod, or of the machine. */
export interface UsageRecord {
  /** This and the next two are empty for the machine. */
  readonly uid: string;
  readonly namespace: string;
  readonly pod: string;
  readonly namespaceUid?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** The pod uses the machine's network, so its own traffic is unknown. */
  readonly isHostNetwork?: boolean | undefined;
  readonly points: UsagePoint[];
  /** Containers have no traffic of their own. */
  readonly containers: { readonly name: string; readonly points: UsagePoint[] }[];
  readonly restarts: RestartRecord[];
}

export interface HistoryRequest {
  /** Absent for the history of the machine. */
  readonly scope?: PodScope | undefined;
  /** Empty for all pods. */
  readonly pods: readonly string[];
  readonly labelSelector: string;
  readonly withContainers: boolean;
  readonly sinceSeconds: number;
  readonly untilSeconds: number;
  /** Points are merged into intervals that end at multiples of this. */
  readonly stepSeconds: number;
}

/** A node replies with records, followed by `truncated` if it had more than it may send. */
export type HistoryItem = UsageRecord | { readonly truncated: true };

export const history = {
  sampleSeconds: 15,
  /** Samples older than this are merged into intervals of `coarseSeconds`. */
  fineSeconds: 2 * 3_600,
  coarseSeconds: 300,
  retentionSeconds: 7 * 86_400,
  /** Bounds the memory of one query, on a node and in the gateway. A record counts as `pointsPerRecord` more. */
  pointsMax: 200_000,
  pointsPerRecord: 10,
} as const;

export function mergePoints(a: UsagePoint, b: UsagePoint): UsagePoint {
  const seconds = a[1] + b[1];
  const memory = Math.round((a[4] * a[1] + b[4] * b[1]) / seconds);
  const sum = (index: number) => a[index]! + b[index]!;
  const max = (index: number) => Math.max(a[index]!, b[index]!);
  return [max(0), seconds, sum(2), max(3), memory, max(5), sum(6), sum(7), sum(8), sum(9)];
}
