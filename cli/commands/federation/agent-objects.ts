/** The objects that `troupe federation join` creates in a member. Pure. */
import { AGENT_NAME, AGENT_NAMESPACE, IMPERSONATION_PREFIX } from '../../../schemas/federation/membership.js';
import type { Manifest } from '../../../schemas/federation/work.js';
import { SERVICE_EXPORT_TYPE } from '../../../schemas/multicluster/multicluster-service.js';

const RBAC_GROUP = 'rbac.authorization.k8s.io';
const RBAC = `${RBAC_GROUP}/v1`;
const own = { name: AGENT_NAME, namespace: AGENT_NAMESPACE };
const agent = { kind: 'ServiceAccount', ...own };
const hubAdministrators = { apiGroup: RBAC_GROUP, kind: 'Group', name: `${IMPERSONATION_PREFIX}system:masters` };

export const agentNamespace: Manifest = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: AGENT_NAMESPACE } };

export const hubBindingRef = {
  apiVersion: RBAC,
  kind: 'ClusterRoleBinding',
  metadata: { name: 'troupe-federation-hub' },
};

const binding = (metadata: Manifest['metadata'], role: string, subjects: readonly object[]): Manifest => {
  const kind = metadata.namespace ? 'Role' : 'ClusterRole';
  return {
    apiVersion: RBAC,
    kind: `${kind}Binding`,
    metadata,
    roleRef: { apiGroup: RBAC_GROUP, kind, name: role },
    subjects,
  };
};

/** The hub's administrators get the same role, because they can already use it through Works. */
export function clusterObjects(clusterRole: string | false): Manifest[] {
  const rules = [
    { apiGroups: [''], resources: ['nodes', 'pods', 'resourcequotas'], verbs: ['get', 'list', 'watch'] },
    { apiGroups: ['metrics.k8s.io', 'custom.metrics.k8s.io'], resources: ['*'], verbs: ['get', 'list'] },
    {
      apiGroups: ['apiextensions.k8s.io'],
      resources: ['customresourcedefinitions'],
      resourceNames: [SERVICE_EXPORT_TYPE],
      verbs: ['list', 'watch'],
    },
    { apiGroups: [''], resources: ['users', 'groups'], verbs: ['impersonate'] },
  ];
  return [
    { apiVersion: RBAC, kind: 'ClusterRole', metadata: { name: AGENT_NAME }, rules },
    binding({ name: AGENT_NAME }, AGENT_NAME, [agent]),
    ...(clusterRole === false ? [] : [binding(hubBindingRef.metadata, clusterRole, [agent, hubAdministrators])]),
  ];
}

export function namespacedObjects(image: string | undefined): Manifest[] {
  const rules = [
    { apiGroups: [''], resources: ['secrets'], verbs: ['get', 'list', 'watch', 'create', 'patch', 'delete'] },
  ];
  return [
    { apiVersion: RBAC, kind: 'Role', metadata: own, rules },
    binding(own, AGENT_NAME, [agent]),
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: own },
    ...(image === undefined ? [] : [deployment(image)]),
  ];
}

function deployment(image: string): Manifest {
  const labels = { 'app.kubernetes.io/name': AGENT_NAME };
  const container = {
    name: 'agent',
    image,
    args: ['federation', 'agent'],
    resources: { requests: { cpu: '50m', memory: '128Mi' } },
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 65_532,
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    },
  };
  const template = { metadata: { labels }, spec: { serviceAccountName: AGENT_NAME, containers: [container] } };
  // Two agents would displace each other's connection.
  const spec = { replicas: 1, strategy: { type: 'Recreate' }, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: own, spec };
}
