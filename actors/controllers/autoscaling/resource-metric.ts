/** Types for resource metrics and the proposals computed from them. */
import type { RequestedResource } from './pod-samples.js';

/** A metric is unavailable or unusable. The message gives the reason. */
export class MetricError extends Error {}

export interface ResourceMetric extends RequestedResource {
  /** Either this or `averageValue` is set. */
  readonly utilizationPercent?: number | undefined;
  readonly averageValue?: string | number | undefined;
}

export interface Proposal {
  readonly replicas: number;
  /** The metric's current value, for the status. */
  readonly current: { averageUtilization?: number; averageValue: string };
}
