/**
 * A node may create only mirror pods for its static pods. It may update the status of, delete or evict only pods that
 * are bound to it.
 */
import { NotFoundError } from '../../schemas/errors.js';
import { MIRROR } from '../../schemas/kinds/pod/pod-annotations.js';
import { findApiReference } from '../../schemas/kinds/pod/pod-api-use.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { type KubeObject, type Pod, splitKey } from '../../schemas/meta/object.js';
import type { NodeRule, NodeWrite } from './node-rule.js';

const nodeOf = (pod: KubeObject | undefined): string | undefined => pod?.['spec']?.nodeName;

export const checkPodWrite: NodeRule = (write) => {
  const { request, node } = write;
  const { subresource, operation, oldObject } = request;
  if (subresource === 'status') return checkPodStatus(write);
  if (subresource === 'eviction') return checkEviction(write);
  if (subresource) return `unexpected pod subresource "${subresource}", only 'status' and 'eviction' are allowed`;
  if (operation === 'CREATE') return checkMirrorPod(write);
  if (operation !== 'DELETE')
    return `unexpected operation "${operation}", node "${node}" can only create and delete mirror pods`;
  return nodeOf(oldObject) === node
    ? undefined
    : `node "${node}" can only delete pods with spec.nodeName set to itself`;
};

async function checkMirrorPod({ request, node, lookup }: NodeWrite): Promise<string | undefined> {
  const pod = { spec: {}, ...request.object } as Pod;
  const { annotations, ownerReferences: owners = [] } = pod.metadata;
  if (annotations?.[MIRROR] === undefined)
    return `pod does not have "${MIRROR}" annotation, node "${node}" can only create mirror pods`;
  const prefix = `node "${node}" can only create pods with`;
  if (nodeOf(pod) !== node) return `${prefix} spec.nodeName set to itself`;
  const [owner, ...others] = owners;
  if (others.length > 0) return `${prefix} a single owner reference set to itself`;
  if (owner?.apiVersion !== 'v1' || owner.kind !== 'Node' || owner.name !== node)
    return `${prefix} an owner reference set to itself`;
  if (!owner.controller) return `${prefix} a controller owner reference set to itself`;
  if (owner.blockOwnerDeletion) return `node "${node}" must not set blockOwnerDeletion on an owner reference`;
  const uid = (await lookup.find('nodes', node))?.uid;
  if (uid === undefined) throw new NotFoundError({ group: '', resource: 'nodes', name: node });
  if (owner.uid !== uid) return `node ${node} UID mismatch: expected ${owner.uid} got ${uid}`;
  const needed = findApiReference(pod);
  return needed && `node "${node}" can not create pods that reference ${needed}`;
}

function checkPodStatus({ request, node }: NodeWrite): string | undefined {
  const { object, oldObject, operation } = request;
  if (operation !== 'UPDATE') return `unexpected operation "${operation}"`;
  if (nodeOf(oldObject) !== node)
    return `node "${node}" can only update pod status for pods with spec.nodeName set to itself`;
  if (!deepEqual(object?.metadata.labels ?? {}, oldObject?.metadata.labels ?? {}))
    return `node "${node}" cannot update labels through pod status`;
  const [next, previous] = [object?.['status'] ?? {}, oldObject?.['status'] ?? {}];
  if (!deepEqual(next.resourceClaimStatuses ?? [], previous.resourceClaimStatuses ?? []))
    return `node "${node}" cannot update resource claim statues`;
  if (!deepEqual(next.extendedResourceClaimStatus, previous.extendedResourceClaimStatus))
    return `node "${node}" cannot update extended resource claim status`;
  return undefined;
}

async function checkEviction({ request, node, lookup }: NodeWrite): Promise<string | undefined> {
  const pod = await lookup.find('pods', request.key);
  if (!pod) throw new NotFoundError({ group: '', resource: 'pods', name: splitKey(request.key).name });
  return nodeOf(pod.object) === node ? undefined : `node ${node} can only evict pods with spec.nodeName set to itself`;
}
