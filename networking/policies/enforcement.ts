/** Nodes report whether they enforce NetworkPolicies, so that users can be warned when a policy has no effect. */
import type { KubeObject } from '../../schemas/meta/object.js';

const ANNOTATION = 'node.troupe.dev/network-policies';
const ENFORCED = 'enforced';

/** The annotation is set in both cases, so that it overwrites the value from an earlier agent. */
export const policyAnnotation = (isEnforced: boolean): Readonly<Record<string, string>> => ({
  [ANNOTATION]: isEnforced ? ENFORCED : 'ignored',
});

export const enforcesPolicies = ({ metadata }: KubeObject): boolean => metadata.annotations?.[ANNOTATION] === ENFORCED;
