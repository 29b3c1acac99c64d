/** Matches writes against the resource rules of webhooks and admission policies. */
import type { INamedRuleWithOperations } from '../../schemas/api/admissionregistration-v1.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { WriteKind } from '../../runtime/writes/admission-plugin.js';

export interface Rules {
  readonly rules?: readonly INamedRuleWithOperations[] | undefined;
  readonly matchPolicy?: string | undefined;
}

/**
 * Returns the version in which the rules match the write, or undefined if they do not match. It is the request's
 * version or, with the match policy Equivalent, another of the served `versions`. Without `name`, `resourceNames` are
 * ignored.
 */
export function findMatchingVersion(
  { rules = [], matchPolicy }: Rules,
  write: WriteKind,
  versions: readonly KindDefinition[],
  name?: string,
): KindDefinition | undefined {
  const { definition } = write;
  const matches = (version: KindDefinition) =>
    rules.some((rule) => matchesRule(rule, { ...write, definition: version }, name));
  if (matches(definition)) return definition;
  return matchPolicy === 'Equivalent' ? versions.find(matches) : undefined;
}

const REVIEW_GROUPS: readonly string[] = ['authentication.k8s.io', 'authorization.k8s.io'];

/**
 * Webhooks and policies never apply to token and access reviews, on which their own servers may depend. Nor do they see
 * internal types, which the API does not serve.
 */
export const isExemptFromRules = ({ group }: KindDefinition, versions: readonly KindDefinition[]): boolean =>
  REVIEW_GROUPS.includes(group) || versions.length === 0;

const hasOrAll = (list: readonly string[] | undefined, wanted: string): boolean =>
  list !== undefined && (list.includes('*') || list.includes(wanted));

function matchesRule(rule: INamedRuleWithOperations, write: WriteKind, name: string | undefined): boolean {
  const { definition, operation, subresource } = write;
  const { scope = '*', resources = [], resourceNames = [] } = rule;
  return (
    (scope === '*' || definition.namespaced === (scope === 'Namespaced')) &&
    hasOrAll(rule.operations, operation) &&
    hasOrAll(rule.apiGroups, definition.group) &&
    hasOrAll(rule.apiVersions, definition.version) &&
    resources.some((text) => matchesResource(text, definition.plural, subresource)) &&
    (name === undefined || resourceNames.length === 0 || resourceNames.includes(name))
  );
}

/** As in Kubernetes, `pods/*` also matches `pods`. */
function matchesResource(text: string, plural: string, subresource: string): boolean {
  const [resource, part = ''] = text.split('/', 2);
  return (resource === '*' || resource === plural) && (part === '*' || part === subresource);
}
