/** What restricts the pods of a namespace, and so must reach a member before anything that makes pods. */

/** The type of each kind. */
export const RESTRICTING_KINDS: ReadonlyMap<string, string> = new Map([
  ['ResourceQuota', 'resourcequotas'],
  ['LimitRange', 'limitranges'],
  ['NetworkPolicy', 'networkpolicies.networking.k8s.io'],
]);

/** On a Namespace. */
export const POD_SECURITY_LABEL = 'pod-security.kubernetes.io/enforce';
