/**
 * What a pod may need from a node's container runtime. Nodes report it in `status.runtimeHandlers` and `status.features`,
 * and the scheduler treats it like a declared feature. The names are never stored.
 */
import type { Node, PodSpec } from '../../../schemas/meta/object.js';

export const runtimeFeature = {
  userNamespaces: 'runtime/UserNamespaces',
  /** The scheduler does not know which handler a RuntimeClass names. */
  userNamespacesInAnyHandler: 'runtime/UserNamespacesInAnyHandler',
  strictGroups: 'runtime/SupplementalGroupsPolicy',
} as const;

const ALL = Object.values(runtimeFeature);

/** A node that reports nothing about its runtime, such as a simulated one, is not excluded. */
export function runtimeFeaturesOf(status: Node['status']): readonly string[] {
  if (!status?.features && !status?.runtimeHandlers) return ALL;
  const handlers = (status.runtimeHandlers ?? []).filter(({ features }) => features?.userNamespaces);
  return [
    ...(handlers.some(({ name }) => !name) ? [runtimeFeature.userNamespaces] : []),
    ...(handlers.length > 0 ? [runtimeFeature.userNamespacesInAnyHandler] : []),
    ...(status.features?.supplementalGroupsPolicy ? [runtimeFeature.strictGroups] : []),
  ];
}

export function neededRuntimeFeatures({ hostUsers, runtimeClassName, securityContext }: PodSpec): readonly string[] {
  const { userNamespaces, userNamespacesInAnyHandler, strictGroups } = runtimeFeature;
  return [
    ...(hostUsers === false ? [runtimeClassName ? userNamespacesInAnyHandler : userNamespaces] : []),
    ...(securityContext?.supplementalGroupsPolicy === 'Strict' ? [strictGroups] : []),
  ];
}
