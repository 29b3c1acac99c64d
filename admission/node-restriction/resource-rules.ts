/**
 * The rules for a node's Lease, CSINode, ResourceSlices and certificate requests, and for reporting volume expansion.
 */
import { requestedCertificate } from '../../schemas/kinds/access/requested-certificate.js';
import { KUBELET_CLIENT_SIGNER, KUBELET_SERVING_SIGNER } from '../../schemas/kinds/access/signer-checks.js';
import { NODE_USER_PREFIX } from '../../schemas/kinds/access/node-user.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { type KubeObject, splitKey } from '../../schemas/meta/object.js';
import type { NodeRule } from './node-rule.js';

const LEASES = 'kube-node-lease';

export const checkLeaseWrite: NodeRule = ({ request: { key }, node }) => {
  const { namespace, name } = splitKey(key);
  if (namespace !== LEASES) return `can only access leases in the "${LEASES}" system namespace`;
  return name === node ? undefined : 'can only access node lease with the same name as the requesting node';
};

export const checkCsiNodeWrite: NodeRule = ({ request: { key }, node }) =>
  key === node ? undefined : 'can only access CSINode with the same name as the requesting node';

/** The Node authorizer has already checked updates. */
export const checkResourceSliceWrite: NodeRule = ({ request: { operation, object, oldObject }, node }) => {
  if (operation === 'UPDATE' || (object ?? oldObject)?.['spec']?.nodeName === node) return undefined;
  return `can only ${operation.toLowerCase()} ResourceSlice with the same NodeName as the requesting node`;
};

export const checkCsrWrite: NodeRule = ({ request: { operation, object }, node }) => {
  const { signerName, request } = object?.['spec'] ?? {};
  if (operation !== 'CREATE' || ![KUBELET_CLIENT_SIGNER, KUBELET_SERVING_SIGNER].includes(signerName)) return undefined;
  const wanted = `${NODE_USER_PREFIX}${node}`;
  try {
    if (requestedCertificate(request).commonName === wanted) return undefined;
    return `can only create a node CSR with CN=${wanted}`;
  } catch (error) {
    return `unable to parse csr: ${(error as Error).message}`;
  }
};

const REPORTED = ['capacity', 'conditions', 'allocatedResources', 'allocatedResourceStatuses'];

/** Returns the claim without the status fields that a node reports during volume expansion. */
function withoutNodeStatus(claim: KubeObject | undefined): object {
  const metadata = { ...claim?.metadata, resourceVersion: '', managedFields: [] };
  const status = Object.entries(claim?.['status'] ?? {}).filter(([field]) => !REPORTED.includes(field));
  return { metadata, spec: claim?.['spec'], status: Object.fromEntries(status) };
}

export const checkClaimStatusWrite: NodeRule = ({ request, node }) => {
  const { subresource, operation, object, oldObject } = request;
  if (subresource !== 'status') return 'may only update PVC status';
  if (operation !== 'UPDATE') return `unexpected operation "${operation}"`;
  if (deepEqual(withoutNodeStatus(object), withoutNodeStatus(oldObject))) return undefined;
  return `node "${node}" is not allowed to update fields other than status.quantity and status.conditions`;
};
