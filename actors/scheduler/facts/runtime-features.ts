/**
 * What a pod may need from a node's container runtime and agent. It follows from the node's status,
 * and the scheduler treats it like a declared feature. The names are never stored.
 */
import type { Node, PodSpec } from '../../../schemas/meta/object.js';

export const runtimeFeature = {
  userNamespaces: 'runtime/UserNamespaces',
  /** The scheduler does not know which handler a RuntimeClass names. */
  userNamespacesInAnyHandler: 'runtime/UserNamespacesInAnyHandler',
  strictGroups: 'runtime/SupplementalGroupsPolicy',
  /** Every node has it. It marks the requests of pods with claims, also for the bidders of 0.3.0. */
  resourceClaims: 'agent/ResourceClaims',
} as const;

/** A node that reports nothing about its runtime, such as a simulated one, is not excluded. */
export function runtimeFeaturesOf(status: Node['status']): readonly string[] {
  if (!status?.features && !status?.runtimeHandlers) return Object.values(runtimeFeature);
  const handlers = (status.runtimeHandlers ?? []).filter(({ features }) => features?.userNamespaces);
  return [
    runtimeFeature.resourceClaims,
    ...(handlers.some(({ name }) => !name) ? [runtimeFeature.userNamespaces] : []),
    ...(handlers.length > 0 ? [runtimeFeature.userNamespacesInAnyHandler] : []),
    ...(status.features?.supplementalGroupsPolicy ? [runtimeFeature.strictGroups] : []),
  ];
}

export function neededRuntimeFeatures(spec: PodSpec): readonly string[] {
  const { hostUsers, runtimeClassName, securityContext, resourceClaims } = spec;
  const { userNamespaces, userNamespacesInAnyHandler, strictGroups } = runtimeFeature;
  return [
    ...(hostUsers === false ? [runtimeClassName ? userNamespacesInAnyHandler : userNamespaces] : []),
    ...(securityContext?.supplementalGroupsPolicy === 'Strict' ? [strictGroups] : []),
    ...(resourceClaims?.length ? [runtimeFeature.resourceClaims] : []),
  ];
}
