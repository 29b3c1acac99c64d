/** The identity of a HelmChart that an administrator provides without one: an add-on, or a file written for k3s. */
import type { ApiObject } from '../../client/session.js';

const RBAC = 'rbac.authorization.k8s.io';

/** Returns a ServiceAccount for the HelmChart, named as in k3s, and its binding to `cluster-admin`. */
export function adminAccount(namespace: string, chartName: string): readonly [account: ApiObject, binding: ApiObject] {
  const name = `helm-${chartName}`;
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name, namespace }, automountServiceAccountToken: false },
    {
      apiVersion: `${RBAC}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name: `troupe:helm:${namespace}:${chartName}` },
      roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: 'cluster-admin' },
      subjects: [{ kind: 'ServiceAccount', name, namespace }],
    },
  ];
}
