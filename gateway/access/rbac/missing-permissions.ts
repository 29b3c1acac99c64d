/** Finds the permissions that a user grants without holding them, and reports them in Kubernetes' wording. */
import type { IPolicyRule } from '../../../schemas/api/rbac-v1.js';
import {
  grantsPermission,
  type SinglePermission,
  splitIntoPermissions,
} from '../../../schemas/kinds/access/single-permission.js';
import { access as limits } from '../../../schemas/limits.js';
import type { User } from '../user.js';
import { quoted } from '../../../schemas/go/quote.js';
import { type CompiledPermissions, joinErrors } from './compiled-permissions.js';

/** The rules of cluster-admin. */
export const EVERYTHING: readonly IPolicyRule[] = [
  { verbs: ['*'], apiGroups: ['*'], resources: ['*'] },
  { verbs: ['*'], nonResourceURLs: ['*'] },
];

const FIELDS = [
  ['APIGroups', 'apiGroups'],
  ['Resources', 'resources'],
  ['NonResourceURLs', 'nonResourceURLs'],
  ['ResourceNames', 'resourceNames'],
] as const;

/** Formats a list as Go's `%q` does. */
const allQuoted = (values: readonly string[]): string => `[${values.map(quoted).join(' ')}]`;

const countOf = (rule: IPolicyRule): number =>
  FIELDS.reduce((count, [, field]) => count * Math.max(1, rule[field]?.length ?? 0), rule.verbs.length);

/** Returns the denial message, or undefined if the user holds every permission in `rules`. */
export function findEscalation(
  { name, groups }: User,
  rules: readonly IPolicyRule[],
  { rules: held, errors }: Pick<CompiledPermissions, 'rules' | 'errors'>,
): string | undefined {
  const count = rules.reduce((sum, rule) => sum + countOf(rule), 0);
  if (count > limits.permissionsGrantedMax)
    return `its rules expand to ${count} individual permissions, which is too many to check`;
  const missing = rules
    .flatMap(splitIntoPermissions)
    .filter((right) => !held.some((rule) => grantsPermission(rule, right)));
  if (missing.length === 0) return undefined;
  const subjectText = `user ${quoted(name)} (groups=${allQuoted(groups)})`;
  const also = errors.length > 0 ? `; resolution errors: [${joinErrors(errors)}]` : '';
  return `${subjectText} is attempting to grant RBAC permissions not currently held:\n${linesOf(missing).join('\n')}${also}`;
}

/** Resource permissions that differ only in their verb share a line. Non-resource permissions get one line each. */
function linesOf(permissions: readonly SinglePermission[]): readonly string[] {
  const lines = new Set<string>();
  const verbsOf = new Map<string, string[]>();
  for (const right of permissions) {
    const what = FIELDS.flatMap(([shown, field]) =>
      right[field] === undefined ? [] : `${shown}:${allQuoted([right[field]])}, `,
    ).join('');
    const verb = right.verbs ?? '';
    if (right.nonResourceURLs === undefined) verbsOf.set(what, [...(verbsOf.get(what) ?? []), verb]);
    else lines.add(`{${what}Verbs:${allQuoted([verb])}}`);
  }
  for (const [what, verbs] of verbsOf) lines.add(`{${what}Verbs:${allQuoted(verbs)}}`);
  return [...lines].sort();
}
