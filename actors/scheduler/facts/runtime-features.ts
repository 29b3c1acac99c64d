/**
 * What a pod may need from a node's container runtime and agent. It follows from the node's status,
 * and the scheduler treats it like a declared feature. The names are never stored.
 */
import { hasOlderAgent, projectsCertificates } from '../../../schemas/kinds/pod/older-agents.js';
import type { Node, PodSpec } from '../../../schemas/meta/object.js';

export const runtimeFeature = {
  userNamespaces: 'runtime/UserNamespaces',
  /** The scheduler does not know which handler a RuntimeClass names. */
  userNamespacesInAnyHandler: 'runtime/UserNamespacesInAnyHandler',
  strictGroups: 'runtime/SupplementalGroupsPolicy',
  resourceClaims: 'agent/ResourceClaims',
  certificates: 'agent/Certificates',
} as const;

const OF_RUNTIME = Object.values(runtimeFeature).filter((feature) => feature.startsWith('runtime/'));
const OF_AGENT = [runtimeFeature.resourceClaims, runtimeFeature.certificates];

/** A node that reports nothing about its runtime, such as a simulated one, is not excluded. */
export function runtimeFeaturesOf(status: Node['status']): readonly string[] {
  const ofAgent = hasOlderAgent(status) ? [] : OF_AGENT;
  if (!status?.features && !status?.runtimeHandlers) return [...ofAgent, ...OF_RUNTIME];
  const handlers = (status.runtimeHandlers ?? []).filter(({ features }) => features?.userNamespaces);
  return [
    ...ofAgent,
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
    ...(projectsCertificates(spec) ? [runtimeFeature.certificates] : []),
  ];
}
