/** Nodes report whether they enforce NetworkPolicies, so that users can be warned when a policy has no effect. */
import type { KubeObject } from '../../schemas/meta/object.js';

const ANNOTATION = 'node.troupe.dev/network-policies';
const ENFORCED = 'enforced';
const EXTERNAL = 'external';
const IGNORED = 'ignored';

/** The annotation is set in all cases, so that it overwrites the value from an earlier agent. */
export const policyAnnotation = (isEnforced: boolean, isExternal = false): Readonly<Record<string, string>> => ({
  [ANNOTATION]: isExternal ? EXTERNAL : isEnforced ? ENFORCED : IGNORED,
});

export const enforcesPolicies = ({ metadata }: KubeObject): boolean => metadata.annotations?.[ANNOTATION] === ENFORCED;

/** False for a simulated node, which reports nothing. */
export const ignoresPolicies = ({ metadata }: KubeObject): boolean => metadata.annotations?.[ANNOTATION] === IGNORED;

/** The node leaves policies to its network plug-in, which may or may not enforce them. */
export const delegatesPolicies = ({ metadata }: KubeObject): boolean => metadata.annotations?.[ANNOTATION] === EXTERNAL;
