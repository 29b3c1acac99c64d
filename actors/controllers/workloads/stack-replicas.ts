/** How the replacement of a Compose stack's pod differs from that of other pods. Pure. */
import { writableStorageOf } from '../../../schemas/kinds/pod/writable-storage.js';
import type { PodTemplateSpec } from '../../../schemas/meta/object.js';
import { stackAnnotations, stackOf } from '../../../schemas/stacks/stack-labels.js';
import { isActive, type PodItem } from '../pod-view.js';
import type { ReplicaOwner } from './replica-status.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { dataNodeOf, isSingleReplica } from '../../../schemas/stacks/undeclared-volumes.js';
import { POD_SETTINGS } from '../../../schemas/stacks/pod-settings.js';

/** As in Compose, such a pod is replaced only once it has stopped, because another node may reach the same storage. */
export function isSingleWriter({ metadata, spec: { replicas = 1, template = {} } = {} }: ReplicaOwner): boolean {
  const { spec } = template;
  if (replicas !== 1 || !spec || stackOf(template) === undefined) return false;
  return writableStorageOf({ metadata, spec }).length > 0 || (spec.volumes ?? []).some(({ nfs }) => nfs);
}

/**
 * A single replica requires the node that has reported data in its image's VOLUME paths. Other pods prefer the node of
 * the replaced pod, unless the image is known to have no such paths.
 */
export function replacementTemplate(
  owner: ReplicaOwner,
  pods: readonly PodItem[],
  siblings: Iterable<ReplicaOwner> = [],
): PodTemplateSpec {
  const template = templateWithSettings(owner);
  const { spec } = template;
  if (!spec || stackOf(template) === undefined) return template;
  const dataNode = isSingleReplica(owner) && (dataNodeOf(owner) ?? newestDataNode(siblings));
  if (dataNode) return requireNode(template, dataNode);
  const node = (pods.find((pod) => pod.terminating) ?? pods.findLast((pod) => !isActive(pod)))?.nodeName;
  const hasNone = owner.metadata.annotations?.[stackAnnotations.imageVolumes] === spec.containers[0]?.image;
  if (!node || hasNone) return template;
  const { nodeAffinity: before } = spec.affinity ?? {};
  const preference = { matchFields: [{ key: 'metadata.name', operator: 'In' as const, values: [node] }] };
  const preferred = [...(before?.preferredDuringSchedulingIgnoredDuringExecution ?? []), { weight: 100, preference }];
  const nodeAffinity = { ...before, preferredDuringSchedulingIgnoredDuringExecution: preferred };
  return { ...template, spec: { ...spec, affinity: { ...spec.affinity, nodeAffinity } } };
}

function templateWithSettings({ metadata, spec: { template = {} } = {} }: ReplicaOwner): PodTemplateSpec {
  if (stackOf(template) === undefined) return template;
  const settings = Object.entries(metadata.annotations ?? {}).filter(([key]) => POD_SETTINGS.includes(key));
  if (settings.length === 0) return template;
  const annotations = { ...Object.fromEntries(settings), ...template.metadata?.annotations };
  return { ...template, metadata: { ...template.metadata, annotations } };
}

const newestDataNode = (owners: Iterable<ReplicaOwner>): string | undefined =>
  [...owners]
    .sort((a, b) => parseTime(b.metadata.creationTimestamp) - parseTime(a.metadata.creationTimestamp))
    .map(dataNodeOf)
    .find((node) => node !== undefined);

function requireNode({ metadata, spec }: PodTemplateSpec, node: string): PodTemplateSpec {
  const { nodeAffinity: before } = spec!.affinity ?? {};
  const field = { key: 'metadata.name', operator: 'In' as const, values: [node] };
  const terms = before?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [{}];
  const nodeSelectorTerms = terms.map((term) => ({ ...term, matchFields: [...(term.matchFields ?? []), field] }));
  const nodeAffinity = { ...before, requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
  return {
    metadata: { ...metadata, annotations: { ...metadata?.annotations, [stackAnnotations.dataNode]: node } },
    spec: { ...spec!, affinity: { ...spec!.affinity, nodeAffinity } },
  };
}
