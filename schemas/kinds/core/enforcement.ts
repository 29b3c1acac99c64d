/**
 * The annotation that makes a cluster enforce limits and policies. New clusters get it at bootstrap, and an
 * administrator can add it to older ones.
 */
import type { KubeObject } from '../../meta/object.js';

export const ENFORCED = {
  namespace: 'kube-system',
  annotation: 'access.troupe.dev/enforced',
} as const;

export const isEnforced = (kubeSystem: KubeObject | undefined): boolean =>
  kubeSystem?.metadata.annotations?.[ENFORCED.annotation] === 'true';
