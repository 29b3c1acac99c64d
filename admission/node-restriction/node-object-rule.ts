/** A node may modify only its own Node, and not the fields that would let it steer pods or traffic to itself. */
import { forbiddenNodeAnnotations, forbiddenNodeLabels } from '../../schemas/kinds/core/node-labels.js';
import { DUPLICATE_MACHINE } from '../../schemas/messages/node-identity.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { type Node, splitKey } from '../../schemas/meta/object.js';
import type { NodeRule } from './node-rule.js';

export const checkNodeWrite: NodeRule = ({ request, node }) => {
  const { name } = splitKey(request.key);
  if (name !== node) return `node "${node}" is not allowed to modify node "${name}"`;
  if (request.operation === 'DELETE') return undefined;
  const [next, previous] = [request.object as Node | undefined, request.oldObject as Node | undefined];
  const refusal = request.operation === 'CREATE' ? checkCreation(node, next) : checkUpdate(node, next, previous);
  return refusal ?? checkControlPlaneFields(node, next, previous);
};

function checkCreation(node: string, next: Node | undefined): string | undefined {
  if (next?.spec?.configSource) return `node "${node}" is not allowed to create pods with a non-nil configSource`;
  const labels = forbiddenNodeLabels(next?.metadata.labels).join(', ');
  return labels ? `node "${node}" is not allowed to set the following labels: ${labels}` : undefined;
}

function checkUpdate(node: string, next: Node | undefined, previous: Node | undefined): string | undefined {
  const source = next?.spec?.configSource;
  if (source && !deepEqual(source, previous?.spec?.configSource))
    return `node "${node}" is not allowed to update configSource to a new non-nil configSource`;
  if (!deepEqual(next?.spec?.taints ?? [], previous?.spec?.taints ?? []))
    return `node "${node}" is not allowed to modify taints`;
  if (!deepEqual(next?.metadata.ownerReferences ?? [], previous?.metadata.ownerReferences ?? []))
    return `node "${node}" is not allowed to modify ownerReferences`;
  const labels = forbiddenNodeLabels(next?.metadata.labels, previous?.metadata.labels).join(', ');
  return labels ? `is not allowed to modify labels: ${labels}` : undefined;
}

const podRangesOf = (node: Node | undefined): ReadonlySet<string> =>
  new Set([node?.spec?.podCIDR || [], node?.spec?.podCIDRs ?? []].flat());

const duplicateConditionsOf = (node: Node | undefined): readonly object[] =>
  (node?.status?.conditions ?? []).filter(({ type }) => type === DUPLICATE_MACHINE);

/** Kubernetes has no such rules. Troupe's control plane writes these fields, and it or other nodes act on them. */
function checkControlPlaneFields(node: string, next: Node | undefined, previous: Node | undefined): string | undefined {
  const annotations = forbiddenNodeAnnotations(next?.metadata.annotations, previous?.metadata.annotations).join(', ');
  if (annotations) return `node "${node}" is not allowed to modify annotations: ${annotations}`;
  if (!podRangesOf(next).isSubsetOf(podRangesOf(previous))) return `node "${node}" is not allowed to set podCIDR`;
  if (!deepEqual(duplicateConditionsOf(next), duplicateConditionsOf(previous)))
    return `node "${node}" is not allowed to modify the condition ${DUPLICATE_MACHINE}`;
  return undefined;
}
