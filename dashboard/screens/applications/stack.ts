/** Recognizes the workloads of a Compose stack. */
import type { KubeObject } from '../../../schemas/meta/object.js';
import { stackAnnotations, stackLabels } from '../../../schemas/stacks/stack-labels.js';
import { isStoppedByUser } from '../../../schemas/stacks/service-actions.js';

export const stackOf = ({ metadata }: KubeObject): string | undefined => metadata.labels?.[stackLabels.stack];

export const isStack = (workloads: readonly KubeObject[]): boolean => workloads.every(stackOf);

/** The name in the Compose file, which an object's name may not be able to spell, or else the workload's own name. */
export function displayNameOf(workload: KubeObject): string {
  return (stackOf(workload) && workload.metadata.annotations?.[stackAnnotations.service]) || workload.metadata.name;
}

/** Users also copy a stack's labels to workloads that the stack commands leave alone. */
export const isStackService = ({ kind, metadata: { labels = {}, ownerReferences = [] } }: KubeObject): boolean =>
  ['Deployment', 'DaemonSet', 'Job'].includes(kind) &&
  stackLabels.stack in labels &&
  stackLabels.service in labels &&
  ownerReferences.length === 0;

export const isStoppedService = (workload: KubeObject): boolean =>
  isStackService(workload) && isStoppedByUser(workload);
