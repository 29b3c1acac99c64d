/** An APIService for each group and version that Troupe serves itself, as in Kubernetes. */
import { apiVersionOf } from '../../meta/group-version.js';
import type { NewObject } from '../core/bootstrap-objects.js';
import type { GroupVersion } from '../../kind-registry.js';

/** Kubernetes' values for groupPriorityMinimum and versionPriority. */
const PRIORITIES: Readonly<Record<string, readonly [number, number]>> = {
  v1: [18_000, 1],
  'apps/v1': [17_800, 15],
  'events.k8s.io/v1': [17_750, 15],
  'authentication.k8s.io/v1': [17_700, 15],
  'authorization.k8s.io/v1': [17_600, 15],
  'autoscaling/v1': [17_500, 15],
  'autoscaling/v2': [17_500, 30],
  'batch/v1': [17_400, 15],
  'certificates.k8s.io/v1': [17_300, 15],
  'networking.k8s.io/v1': [17_200, 15],
  'policy/v1': [17_100, 15],
  'rbac.authorization.k8s.io/v1': [17_000, 15],
  'storage.k8s.io/v1': [16_800, 15],
  'apiextensions.k8s.io/v1': [16_700, 15],
  'admissionregistration.k8s.io/v1': [16_700, 15],
  'scheduling.k8s.io/v1': [16_600, 15],
  'coordination.k8s.io/v1': [16_500, 15],
  'node.k8s.io/v1': [16_300, 15],
  'discovery.k8s.io/v1': [16_200, 15],
  'resource.k8s.io/v1': [16_200, 21],
  'flowcontrol.apiserver.k8s.io/v1': [16_100, 21],
  'storagemigration.k8s.io/v1': [15_800, 15],
};

/** As in Kubernetes, a group version without a priority is not registered. */
export function localApiServices(groupVersions: readonly GroupVersion[]): readonly NewObject[] {
  return groupVersions.flatMap(({ group, version }) => {
    const [groupPriorityMinimum, versionPriority] = PRIORITIES[apiVersionOf({ group, version })] ?? [];
    if (groupPriorityMinimum === undefined) return [];
    return {
      apiVersion: 'apiregistration.k8s.io/v1',
      kind: 'APIService',
      metadata: { name: `${version}.${group}`, labels: { 'kube-aggregator.kubernetes.io/automanaged': 'onstart' } },
      spec: { ...(group ? { group } : {}), version, groupPriorityMinimum, versionPriority },
    };
  });
}
