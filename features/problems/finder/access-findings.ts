/** Finds that a cluster's upgrade began to enforce access rules. Pure. */
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { PROPOSED_BINDINGS } from '../../../schemas/kinds/access/proposed-bindings.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { argumentsOf, type Finding, timeOr } from './finding.js';

export const isProposedBindings = ({ namespace, name }: CacheEntry): boolean =>
  namespace === PROPOSED_BINDINGS.namespace && name === PROPOSED_BINDINGS.name;

export function findInProposedBindings(secret: KubeObject): Finding[] {
  return [
    {
      reason: 'AccessNotReviewed',
      sinceMs: timeOr(secret),
      cause:
        'RBAC, quotas, Pod Security and admission webhooks were not enforced before the upgrade, so requests that used to work may now be denied.',
      advice:
        'This Secret proposes roles for the requests that were recorded. Review them, apply those that are needed, and delete the Secret.',
      command: `kubectl get secret ${argumentsOf(secret)} -o go-template='{{.data.${PROPOSED_BINDINGS.key} | base64decode}}'`,
    },
  ];
}
