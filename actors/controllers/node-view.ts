/** The controllers' view of a node. */
import type { ViewSpec } from '../../runtime/views/view.js';
import { internalAddressOf } from '../../schemas/kinds/core/node-address.js';
import { isOutdatedNode } from '../../schemas/kinds/core/outdated-node.js';
import type { Condition, Node, Taint } from '../../schemas/meta/object.js';
import { milliOf } from '../../schemas/meta/quantity.js';
import { parseTime } from '../../schemas/meta/time.js';
import { PRE_PULL_FEATURE } from '../../schemas/sites/image-pulls.js';
import { LEASE_SECONDS_ANNOTATION, LEASE_SUSPENDED_ANNOTATION } from '../../schemas/sites/pod-lease.js';
import { SITE_LABEL } from '../../schemas/sites/site.js';
import { isSimulated, MOVED_PODS_ANNOTATION } from '../../schemas/kinds/core/node-failure.js';
import { findingsOf, type NeighborFindings } from '../../schemas/sites/neighbor-condition.js';

export interface NodeItem {
  readonly name: string;
  readonly uid: string;
  /** Has no prototype, because selectors may use keys such as `constructor`. */
  readonly labels: Readonly<Record<string, string>>;
  readonly zone: string;
  readonly address?: string | undefined;
  readonly taints: readonly Taint[];
  readonly unschedulable: boolean;
  /** Status by condition type. */
  readonly conditions: Readonly<Record<string, Condition['status']>>;
  readonly createdMs: number;
  /** Allocatable CPU, or 0 if it is not reported. */
  readonly cpuMillis: number;
  /** The agent has not reached its container runtime since it started, so it reports no pods. */
  readonly lacksRuntime?: true;
  /** The agent is older than the oldest supported release. */
  readonly isOutdated?: true;
  readonly site?: string;
  /** The node is in a site, and its agent pulls new images before old pods stop. */
  readonly prePulls?: true;
  /** The pod lease that the agent has confirmed under its site's Stop policy. */
  readonly podLease?: { readonly seconds: number; readonly suspension: string | undefined };
  /** What the node reports of its neighbors, if it is in no site and watches any. */
  readonly findings?: NeighborFindings;
  readonly isSimulated?: true;
  /** The value of MOVED_PODS_ANNOTATION. */
  readonly movedPods?: string;
}

function failureFieldsOf(node: Node): Pick<NodeItem, 'findings' | 'isSimulated' | 'movedPods'> | undefined {
  const { labels, annotations } = node.metadata;
  if (labels?.[SITE_LABEL]) return undefined;
  const [findings, movedPods] = [findingsOf(node), annotations?.[MOVED_PODS_ANNOTATION]];
  return {
    ...(findings && { findings }),
    ...(isSimulated(node) && { isSimulated: true }),
    ...(movedPods && { movedPods }),
  };
}

function siteFieldsOf({ labels, annotations }: Node['metadata']): Pick<NodeItem, 'site' | 'podLease'> | undefined {
  const site = labels?.[SITE_LABEL];
  if (!site) return undefined;
  const seconds = Number(annotations?.[LEASE_SECONDS_ANNOTATION]);
  return seconds > 0
    ? { site, podLease: { seconds, suspension: annotations?.[LEASE_SUSPENDED_ANNOTATION] } }
    : { site };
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
      address: internalAddressOf(object as Node),
      taints: spec?.taints ?? [],
      unschedulable: spec?.unschedulable === true,
      conditions,
      createdMs: parseTime(metadata.creationTimestamp),
      cpuMillis: milliOf(status?.allocatable?.['cpu'] ?? 0),
      ...(conditions['Ready'] === 'False' && !status?.nodeInfo?.containerRuntimeVersion && { lacksRuntime: true }),
      ...(isOutdatedNode(status) && { isOutdated: true }),
      ...siteFieldsOf(metadata),
      ...failureFieldsOf(object as Node),
      ...(labels[SITE_LABEL] && status?.declaredFeatures?.includes(PRE_PULL_FEATURE) && { prePulls: true }),
    };
  },
};
