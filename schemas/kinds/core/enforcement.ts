/**
 * Release 0.3.0 enforces RBAC and admission rules only while kube-system has this annotation. This release always
 * enforces them, and keeps the annotation for the gateways that run during an upgrade or after a rollback.
 */
import type { KubeObject } from '../../meta/object.js';

export const ENFORCED = {
  namespace: 'kube-system',
  annotation: 'access.troupe.dev/enforced',
} as const;

export const hasEnforcedAnnotation = (kubeSystem: KubeObject): boolean =>
  kubeSystem.metadata.annotations?.[ENFORCED.annotation] === 'true';

export function withEnforcedAnnotation(kubeSystem: KubeObject): KubeObject {
  const annotations = { ...kubeSystem.metadata.annotations, [ENFORCED.annotation]: 'true' };
  return { ...kubeSystem, metadata: { ...kubeSystem.metadata, annotations } };
}
