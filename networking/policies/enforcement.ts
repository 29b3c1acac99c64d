/** How nodes say whether they hold back what network policies forbid, so that whoever writes a policy can be told where it does nothing. */
import type { KubeObject } from '../../schemas/meta/object.js';

const ANNOTATION = 'node.troupe.dev/network-policies';
const ENFORCED = 'enforced';

/** For the agent's own annotations. Said both ways, since it replaces what an earlier agent said. */
export const policyAnnotation = (isEnforced: boolean): Readonly<Record<string, string>> => ({
  [ANNOTATION]: isEnforced ? ENFORCED : 'ignored',
});

export const enforcesPolicies = ({ metadata }: KubeObject): boolean => metadata.annotations?.[ANNOTATION] === ENFORCED;
