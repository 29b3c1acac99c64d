/**
 * Kubernetes' rules for what a node may request, by resource, with the same denial messages. node-relations.ts decides
 * whether an object is related to the node.
 */
import { parseFieldSelector } from '../../../schemas/meta/field-selector.js';
import type { AccessAttributes } from '../authorizer.js';
import type { RelatedKind } from './node-relations.js';

/** `true` allows. A string denies with that reason. `related` allows if the named object is related to the node. */
export type NodeRuling = true | string | { readonly related: RelatedKind };
type Rule = (attributes: AccessAttributes, node: string) => NodeRuling;

const LEASES = 'kube-node-lease';
const OWN_VERBS = ['get', 'create', 'update', 'patch', 'delete'];

/** Whether the field selector restricts a request to this node. */
function selects(field: string, node: string, selector = ''): boolean {
  if (!selector.includes(field)) return false;
  try {
    return parseFieldSelector(selector).some(
      (requirement) => requirement.field === field && requirement.equal && requirement.value === node,
    );
  } catch {
    return false; // The verb's handler reports invalid selectors.
  }
}

const gets =
  (related: RelatedKind): Rule =>
  ({ verb, subresource }) => {
    if (verb !== 'get') return 'can only get individual resources of this type';
    return subresource ? 'cannot get subresource' : { related };
  };

const reads =
  (related: RelatedKind): Rule =>
  ({ verb, subresource, namespace }) => {
    if (!['get', 'list', 'watch'].includes(verb)) return 'can only read resources of this type';
    if (subresource) return 'cannot read subresource';
    return namespace ? { related } : 'can only read namespaced object of this type';
  };

/** Kubernetes' message mentions `get` for the status subresource, but only update and patch are allowed. */
const claims: Rule = (attributes, node) => {
  if (attributes.subresource !== 'status') return gets('PersistentVolumeClaim')(attributes, node);
  const isWrite = attributes.verb === 'update' || attributes.verb === 'patch';
  return isWrite ? { related: 'PersistentVolumeClaim' } : 'can only get/update/patch this type';
};

const accounts: Rule = (attributes, node) => {
  const { verb, subresource, name } = attributes;
  if (verb === 'get' && !subresource) return reads('ServiceAccount')(attributes, node);
  if (verb !== 'create' || !name) return 'can only create tokens for individual service accounts';
  return subresource === 'token'
    ? { related: 'ServiceAccount' }
    : 'can only create token subresource of serviceaccount';
};

/** On create, admission checks the name. */
const leases: Rule = ({ verb, namespace, name }, node) => {
  if (!OWN_VERBS.includes(verb)) return 'can only get, create, update, patch, or delete a node lease';
  if (namespace !== LEASES) return `can only access leases in the "${LEASES}" system namespace`;
  return verb === 'create' || name === node || 'can only access node lease with the same name as the requesting node';
};

const csiNodes: Rule = ({ verb, subresource, name }, node) => {
  if (!OWN_VERBS.includes(verb)) return 'can only get, create, update, patch, or delete a CSINode';
  if (subresource) return 'cannot authorize CSINode subresources';
  return verb === 'create' || name === node || 'can only access CSINode with the same name as the requesting node';
};

const SLICE_VERBS = 'get, watch, list, create, update, patch, delete, deletecollection';
const slices: Rule = ({ verb, subresource, fieldSelector }, node) => {
  if (subresource) return 'cannot authorize ResourceSlice subresources';
  if (verb === 'create') return true;
  if (OWN_VERBS.includes(verb)) return { related: 'ResourceSlice' };
  if (!['list', 'watch', 'deletecollection'].includes(verb))
    return `only the following verbs are allowed for a ResourceSlice: ${SLICE_VERBS}`;
  const isOwn = selects('spec.nodeName', node, fieldSelector);
  return isOwn || 'can only list/watch/deletecollection resourceslices with nodeName field selector';
};

/** On create, admission checks the pod. */
const certificateRequests: Rule = ({ verb, subresource, fieldSelector }, node) => {
  if (subresource) return 'nodes may not access the status subresource of PodCertificateRequests';
  if (verb === 'create') return true;
  if (verb === 'get') return { related: 'PodCertificateRequest' };
  if (verb !== 'list' && verb !== 'watch') return `nodes may not ${verb} podcertificaterequests`;
  const isOwn = selects('spec.nodeName', node, fieldSelector);
  return isOwn || 'can only list/watch podcertificaterequests with nodeName field selector';
};

/** Admission prevents a node from writing other Node objects. */
const nodes: Rule = ({ verb, subresource, name }, node) => {
  if (subresource) return subresource === 'status' && (verb === 'update' || verb === 'patch') ? true : '';
  if (['create', 'update', 'patch'].includes(verb)) return true;
  if (!['get', 'list', 'watch'].includes(verb)) return '';
  if (!name) return `node '${node}' cannot read all nodes, only its own Node object`;
  return name === node || `node '${node}' cannot read '${name}', only its own Node object`;
};

/** The writes that admission restricts to the node's own pods. */
const POD_WRITES = ['create ', 'delete ', 'update status', 'patch status', 'create eviction'];
const pods: Rule = (attributes, node) => {
  const { verb, subresource = '', name, fieldSelector } = attributes;
  if (POD_WRITES.includes(`${verb} ${subresource}`)) return true;
  if (subresource) return '';
  if (verb === 'get') return gets('Pod')(attributes, node);
  if (verb !== 'list' && verb !== 'watch') return '';
  if (selects('spec.nodeName', node, fieldSelector)) return true;
  return name ? { related: 'Pod' } : 'can only list/watch pods with spec.nodeName field selector';
};

/** Keyed by `<group>/<resource>`. For other resources, the rules of the `system:node` role apply to all nodes alike. */
export const NODE_RULES: ReadonlyMap<string, Rule> = new Map<string, Rule>([
  ['/secrets', reads('Secret')],
  ['/configmaps', reads('ConfigMap')],
  ['/persistentvolumeclaims', claims],
  ['/persistentvolumes', gets('PersistentVolume')],
  ['resource.k8s.io/resourceclaims', gets('ResourceClaim')],
  ['storage.k8s.io/volumeattachments', gets('VolumeAttachment')],
  ['/serviceaccounts', accounts],
  ['coordination.k8s.io/leases', leases],
  ['storage.k8s.io/csinodes', csiNodes],
  ['resource.k8s.io/resourceslices', slices],
  ['certificates.k8s.io/podcertificaterequests', certificateRequests],
  ['/nodes', nodes],
  ['/pods', pods],
]);
