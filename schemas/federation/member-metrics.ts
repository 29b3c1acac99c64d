/** The metrics of a divided workload's pods, which the hub's autoscaler requests from each member. */
import { amount, type Check, list, object, oneOf, optional, refuse, text } from '../messages/message-checks.js';
import type { PodUsage } from '../messages/node-usage.js';

/** Keeps a reply within the size of a member's message. */
export const MEASURED_PODS_MAX = 3_000;
const CONTAINERS_MAX = 100;
const QUERIES_MAX = 100;

export interface MetricsRequest {
  readonly namespace: string;
  /** The label selector of the workload's pods. */
  readonly selector: string;
  /** Whether to read the resource metrics API. */
  readonly needsUsage: boolean;
  /** Paths below a version of the custom metrics API. */
  readonly queries: readonly string[];
}

/** Amounts by resource name. */
type Requests<T> = Readonly<Partial<Record<'cpu' | 'memory', T>>>;

/** The fields are those of the autoscaler's MeteredPod. */
export interface MeasuredPod {
  readonly name: string;
  readonly phase: string;
  readonly startedMs?: number | undefined;
  readonly ready?: { readonly isTrue: boolean; readonly sinceMs: number } | undefined;
  readonly containers: readonly { readonly name: string; readonly requests: Requests<string> }[];
  readonly podRequests?: Requests<number> | undefined;
  readonly usage?: Omit<PodUsage, 'uid'> | undefined;
}

export interface MemberMetrics {
  /** Without those that are terminating. */
  readonly pods: readonly MeasuredPod[];
  /** Why no pod has `usage`. */
  readonly usageError?: string | undefined;
  /** For each query, its values or why there are none. */
  readonly results: readonly {
    readonly values?: readonly { readonly name: string; readonly milli: number }[];
    readonly error?: string;
  }[];
}

const name = text(/^[\x20-\x7e]*$/, 253);
const message = optional(text(/^/, 1_024));
const quantity = optional(text(/^\d+(\.\d*)?([numkMGTPE]|[KMGTPE]i|[eE][-+]?\d\d?)?$/, 32));
const flag: Check = (value, path) => (typeof value === 'boolean' ? value : refuse(path, 'must be a boolean'));
const usage = object({ name, cpuNanoCores: amount, memoryBytes: amount });

const pod = object({
  name,
  phase: oneOf('Pending', 'Running', 'Succeeded', 'Failed', 'Unknown'),
  startedMs: optional(amount),
  ready: optional(object({ isTrue: flag, sinceMs: amount })),
  containers: list(object({ name, requests: object({ cpu: quantity, memory: quantity }) }), CONTAINERS_MAX),
  podRequests: optional(object({ cpu: optional(amount), memory: optional(amount) })),
  usage: optional(object({ timeMs: amount, windowMs: amount, containers: list(usage, CONTAINERS_MAX) })),
});

const result = object({ values: optional(list(object({ name, milli: amount }), MEASURED_PODS_MAX)), error: message });
const metrics = object({ pods: list(pod, MEASURED_PODS_MAX), usageError: message, results: list(result, QUERIES_MAX) });

/** A member's reply is untrusted. Throws BadRequestError. */
export const checkMemberMetrics = (reply: unknown): MemberMetrics => metrics(reply, 'metrics') as MemberMetrics;
