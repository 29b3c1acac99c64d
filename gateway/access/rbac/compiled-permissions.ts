/** One user's permissions in one scope. The rules are scanned once per resource, and the result is cached. */
import type { IPolicyRule } from '../../../schemas/api/rbac-v1.js';
import type { AccessAttributes, AccessDecision } from '../authorizer.js';
import type { Grants } from './bound-roles.js';

interface Allowance {
  /** Applies to all objects, and to requests without a name. */
  any?: AccessDecision;
  readonly named: Map<string, AccessDecision>;
}

type ByVerb = ReadonlyMap<string, Allowance>;

interface Rule extends IPolicyRule {
  readonly decision: AccessDecision;
}

/** Bounds the cache, whose keys the client controls. */
const cachedResourcesMax = 256;

const has = (values: readonly string[] | undefined, value: string): boolean =>
  values !== undefined && (values.includes('*') || values.includes(value));

function coversResource({ resources = [] }: IPolicyRule, resource: string, subresource: string): boolean {
  if (subresource === '') return has(resources, resource);
  return has(resources, `${resource}/${subresource}`) || resources.includes(`*/${subresource}`);
}

const coversPath = ({ nonResourceURLs = [] }: IPolicyRule, path: string): boolean =>
  nonResourceURLs.some((url) => url === path || (url.endsWith('*') && path.startsWith(url.replace(/(?<!\*)\*+$/, ''))));

export class CompiledPermissions {
  readonly errors: readonly string[];
  readonly #rules: readonly Rule[];
  /** Group → resource → subresource. */
  readonly #known = new Map<string, Map<string, Map<string, ByVerb>>>();
  #knownCount = 0;

  constructor({ grants, errors }: Grants) {
    this.errors = errors;
    this.#rules = grants.flatMap(({ rules, source }) => {
      const decision = { allowed: true, reason: `RBAC: allowed by ${source}` };
      return rules.map((rule) => ({ ...rule, decision }));
    });
  }

  get rules(): readonly IPolicyRule[] {
    return this.#rules;
  }

  /** Returns undefined if no rule allows the request. */
  findAllowingRule({
    verb,
    group,
    resource,
    subresource,
    name = '',
    path,
  }: AccessAttributes): AccessDecision | undefined {
    if (this.#rules.length === 0) return undefined; // True for most namespaces; avoids caching for them.
    if (path !== undefined)
      return this.#rules.find((rule) => has(rule.verbs, verb) && coversPath(rule, path))?.decision;
    const byVerb = this.#permissionsFor(group, resource, subresource ?? '');
    return allowed(byVerb.get(verb), name) ?? allowed(byVerb.get('*'), name);
  }

  #permissionsFor(group: string, resource: string, subresource: string): ByVerb {
    const known = this.#known.get(group)?.get(resource)?.get(subresource);
    if (known) return known;
    if (this.#knownCount++ >= cachedResourcesMax) {
      this.#known.clear();
      this.#knownCount = 1;
    }
    const byVerb = this.#lookUp(group, resource, subresource);
    const resources = this.#known.get(group) ?? new Map<string, Map<string, ByVerb>>();
    const subresources = resources.get(resource) ?? new Map<string, ByVerb>();
    this.#known.set(group, resources.set(resource, subresources.set(subresource, byVerb)));
    return byVerb;
  }

  #lookUp(group: string, resource: string, subresource: string): ByVerb {
    const byVerb = new Map<string, Allowance>();
    for (const rule of this.#rules) {
      if (!has(rule.apiGroups, group) || !coversResource(rule, resource, subresource)) continue;
      for (const verb of rule.verbs) {
        const allowance: Allowance = byVerb.get(verb) ?? { named: new Map() };
        byVerb.set(verb, allowance);
        if (!rule.resourceNames?.length) allowance.any ??= rule.decision;
        for (const name of rule.resourceNames ?? []) allowance.named.set(name, rule.decision);
      }
    }
    return byVerb;
  }
}

const allowed = (allowance: Allowance | undefined, name: string): AccessDecision | undefined =>
  allowance && (allowance.any ?? allowance.named.get(name));

/** Joins errors without duplicates, in the format of Kubernetes' aggregate errors. */
export function joinErrors(errors: readonly string[]): string {
  const all = [...new Set(errors)];
  return all.length === 1 ? all[0]! : `[${all.join(', ')}]`;
}
