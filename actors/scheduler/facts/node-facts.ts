/** The fields of a Node that affect scheduling. */
import { isOutdatedNode } from '../../../schemas/kinds/core/outdated-node.js';
import type { KubeObject, Node, Taint } from '../../../schemas/meta/object.js';
import { milliOf, valueOf } from '../../../schemas/meta/quantity.js';
import type { ViewSpec } from '../../../runtime/views/view.js';
import { type NodeImages, nodeImages } from './images.js';
import { runtimeFeaturesOf } from './runtime-features.js';

export interface NodeFacts {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  readonly unschedulable: boolean;
  readonly isOutdated?: true;
  readonly cpuMillis: number;
  readonly memoryBytes: number;
  readonly pods: number;
  readonly others: Readonly<Record<string, number>>;
  /** The features that the node's agent declares (KEP-5328). */
  readonly features: readonly string[];
  /** Not part of `signature`, because images affect only scores and never whether a pod fits. */
  readonly images: NodeImages;
  /** The other facts, serialized. Used to ignore updates that do not affect scheduling, such as heartbeats. */
  readonly signature: string;
}

/** `constructor` is a valid label name, so lookups must not find inherited properties. */
const withoutPrototype = (labels: Readonly<Record<string, string>> = {}): Readonly<Record<string, string>> =>
  Object.setPrototypeOf({ ...labels }, null);

export function nodeFacts(object: KubeObject): NodeFacts {
  const { metadata, spec, status } = object as Node;
  const allocatable = (status?.allocatable ?? status?.capacity ?? {}) as Record<string, string | number>;
  const { cpu = 0, memory = 0, pods = 0, ...rest } = allocatable;
  const others: Record<string, number> = {};
  for (const resource in rest) others[resource] = valueOf(rest[resource] as string);
  const facts = {
    name: metadata.name,
    labels: withoutPrototype(metadata.labels),
    taints: spec?.taints ?? [],
    unschedulable: spec?.unschedulable === true,
    ...(isOutdatedNode(status) && { isOutdated: true as const }),
    cpuMillis: milliOf(cpu),
    memoryBytes: valueOf(memory),
    pods: valueOf(pods),
    others,
    features: [...(status?.declaredFeatures ?? []), ...runtimeFeaturesOf(status)],
  };
  return { ...facts, images: nodeImages(status?.images), signature: JSON.stringify(facts) };
}

export const nodeFactsView: ViewSpec<NodeFacts> = {
  type: 'nodes',
  project: (object) => (object.metadata.deletionTimestamp === undefined ? nodeFacts(object) : undefined),
};

export const isReachableNode = ({ taints }: NodeFacts): boolean =>
  !taints.some(({ key }) => key === 'node.kubernetes.io/unreachable');
