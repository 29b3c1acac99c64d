/** A member's allocatable resources, as properties of its ClusterProfile. They change only when its nodes do. */
import { conditionOf } from '../meta/conditions.js';
import type { Node } from '../meta/object.js';
import { milliOf, valueOf } from '../meta/quantity.js';
import type { ClusterProfileStatus } from './cluster-profile.js';

/** The sums over the nodes that are ready and not cordoned. */
export type MemberCapacity = Readonly<Record<'nodes' | 'cpuMillis' | 'memoryBytes', number>>;

const PROPERTIES = {
  nodes: 'nodes.troupe.dev',
  cpuMillis: 'cpu-millis.troupe.dev',
  memoryBytes: 'memory-bytes.troupe.dev',
} as const;
const FIELDS = Object.keys(PROPERTIES) as (keyof MemberCapacity)[];

export function sumCapacity(nodes: Iterable<Node>): MemberCapacity {
  const sum = { nodes: 0, cpuMillis: 0, memoryBytes: 0 };
  for (const { spec, status } of nodes) {
    if (spec?.unschedulable || conditionOf(status?.conditions, 'Ready')?.status !== 'True') continue;
    sum.nodes++;
    sum.cpuMillis = Math.min(Number.MAX_SAFE_INTEGER, sum.cpuMillis + milliOf(status?.allocatable?.['cpu'] ?? 0));
    sum.memoryBytes = Math.min(
      Number.MAX_SAFE_INTEGER,
      sum.memoryBytes + valueOf(status?.allocatable?.['memory'] ?? 0),
    );
  }
  return sum;
}

/** Keeps the properties that others have set. */
export function withCapacity(status: ClusterProfileStatus, capacity: MemberCapacity): ClusterProfileStatus {
  const own = FIELDS.map((field) => ({ name: PROPERTIES[field], value: String(capacity[field]) }));
  const others = (status.properties ?? []).filter(({ name }) => !own.some((one) => one.name === name));
  return { ...status, properties: [...others, ...own] };
}

export function capacityIn({ properties = [] }: ClusterProfileStatus = {}): MemberCapacity | undefined {
  const values = FIELDS.map((field) => [
    field,
    Number(properties.find(({ name }) => name === PROPERTIES[field])?.value),
  ]);
  return values.every(([, value]) => Number.isFinite(value)) ? Object.fromEntries(values) : undefined;
}
