/** The controllers' view of a node. */
import type { ViewSpec } from '../../runtime/views/view.js';
import type { Condition, Node, Taint } from '../../schemas/meta/object.js';
import { milliOf } from '../../schemas/meta/quantity.js';
import { parseTime } from '../../schemas/meta/time.js';

export interface NodeItem {
  readonly name: string;
  readonly uid: string;
  /** Has no prototype, because selectors may use keys such as `constructor`. */
  readonly labels: Readonly<Record<string, string>>;
  readonly zone: string;
  readonly taints: readonly Taint[];
  readonly unschedulable: boolean;
  /** Status by condition type. */
  readonly conditions: Readonly<Record<string, Condition['status']>>;
  readonly createdMs: number;
  /** Allocatable CPU, or 0 if it is not reported. */
  readonly cpuMillis: number;
}

export const nodesView: ViewSpec<NodeItem> = {
  type: 'nodes',
  project: (object) => {
    const { metadata, spec, status } = object as Node;
    const labels: Record<string, string> = Object.assign(Object.create(null), metadata.labels);
    const region = labels['topology.kubernetes.io/region'] ?? '';
    const conditions: Record<string, Condition['status']> = {};
    for (const condition of status?.conditions ?? [])
      conditions[condition.type] = condition.status as Condition['status'];
    return {
      name: metadata.name,
      uid: metadata.uid,
      labels,
      zone: `${region}:${labels['topology.kubernetes.io/zone'] ?? ''}`,
      taints: spec?.taints ?? [],
      unschedulable: spec?.unschedulable === true,
      conditions,
      createdMs: parseTime(metadata.creationTimestamp),
      cpuMillis: milliOf(status?.allocatable?.['cpu'] ?? 0),
    };
  },
};
