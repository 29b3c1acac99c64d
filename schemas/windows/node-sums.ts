/** The protocol of `GET /troupe/v1/node-sums`: the number and the requests of the pods on each node. */
import type { Health } from './row-health.js';
import type { QueryScope } from './window.js';

export const NODE_SUMS_PATH = '/troupe/v1/node-sums';

export interface ResourceAmounts {
  readonly cpuMillis: number;
  readonly memoryBytes: number;
}

export interface NodeFacts {
  /** As in `kubectl get nodes`: `Ready`, `NotReady`, `Ready,SchedulingDisabled`. */
  readonly status: string;
  readonly health: Health;
  readonly allocatable: ResourceAmounts & { readonly pods: number };
  /** Only those named in the repeatable parameter `label`. */
  readonly labels: Readonly<Record<string, string>>;
}

export interface NodeSum {
  /** Empty for the pods that have no node. */
  readonly name: string;
  /** Absent if the user may not list nodes, or the node does not exist. */
  readonly node?: NodeFacts | undefined;
  /** The number of pods that have not terminated. */
  readonly pods: number;
  /** The requests of these pods. */
  readonly requests: ResourceAmounts;
  /** These pods by health. */
  readonly health: Readonly<Partial<Record<Health, number>>>;
}

/** The response without `watch`, and the first line with it. Only the pods in `scope` are counted. */
export interface NodeSums {
  readonly kind: 'NodeSums';
  readonly scope: QueryScope;
  readonly nodes: readonly NodeSum[];
}

export interface NodeSumsChange {
  readonly kind: 'NodeSumsChange';
  /** The sums that are new or have changed. */
  readonly nodes: readonly NodeSum[];
  readonly removed: readonly string[];
}

export function applyNodeSumsChange(sums: NodeSums, { nodes, removed }: NodeSumsChange): NodeSums {
  const byName = new Map([...sums.nodes, ...nodes].map((sum) => [sum.name, sum]));
  for (const name of removed) byName.delete(name);
  return { ...sums, nodes: [...byName.values()] };
}
