/** A node may modify only its own Node, and not the fields that would let it steer pods to itself. */
import { forbiddenNodeLabels } from '../../schemas/kinds/core/node-labels.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { splitKey } from '../../schemas/meta/object.js';
import type { NodeRule } from './node-rule.js';

export const checkNodeWrite: NodeRule = ({ request, node }) => {
  const { key, operation, object, oldObject } = request;
  const { name } = splitKey(key);
  if (name !== node) return `node "${node}" is not allowed to modify node "${name}"`;
  if (operation === 'DELETE') return undefined;
  const labels = forbiddenNodeLabels(object?.metadata.labels, oldObject?.metadata.labels).join(', ');
  const source = object?.['spec']?.configSource;
  if (operation === 'CREATE') {
    if (source) return `node "${node}" is not allowed to create pods with a non-nil configSource`;
    return labels ? `node "${node}" is not allowed to set the following labels: ${labels}` : undefined;
  }
  if (source && !deepEqual(source, oldObject?.['spec']?.configSource))
    return `node "${node}" is not allowed to update configSource to a new non-nil configSource`;
  if (!deepEqual(object?.['spec']?.taints ?? [], oldObject?.['spec']?.taints ?? []))
    return `node "${node}" is not allowed to modify taints`;
  if (!deepEqual(object?.metadata.ownerReferences ?? [], oldObject?.metadata.ownerReferences ?? []))
    return `node "${node}" is not allowed to modify ownerReferences`;
  return labels ? `is not allowed to modify labels: ${labels}` : undefined;
};
