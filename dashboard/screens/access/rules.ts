/** Evaluates and summarizes RBAC rules. Pure. */

export interface Rule {
  readonly verbs?: readonly string[];
  readonly apiGroups?: readonly string[];
  readonly resources?: readonly string[];
  readonly resourceNames?: readonly string[];
}

export const VERBS = ['get', 'list', 'watch', 'create', 'update', 'patch', 'delete'] as const;

export interface Action {
  /** Empty for any. */
  readonly verb: string;
  /** Undefined for any. */
  readonly group: string | undefined;
  /** `pods` or `pods/exec`. Empty for any. */
  readonly resource: string;
}

const has = (list: readonly string[] = [], value: string): boolean => list.includes('*') || list.includes(value);

/** Ignores `resourceNames`. */
export function allows({ verbs, apiGroups, resources = [] }: Rule, { verb, group, resource }: Action): boolean {
  const [, subresource] = resource.split('/');
  const isResource =
    !resource || has(resources, resource) || (subresource !== undefined && resources.includes(`*/${subresource}`));
  return (!verb || has(verbs, verb)) && (group === undefined || has(apiGroups, group)) && isResource;
}

export interface ResourceAccess extends Pick<Action, 'resource'> {
  readonly group: string;
  /** Empty for all objects. */
  readonly names: readonly string[];
  readonly verbs: ReadonlySet<string>;
}

/** One row per resource that a rule names. A row includes the verbs that wildcard rules add to it. */
export function toResourceAccess(rules: readonly Rule[]): ResourceAccess[] {
  const rows = new Map<string, ResourceAccess>();
  for (const { apiGroups = [], resources = [], resourceNames: names = [] } of rules)
    for (const group of apiGroups)
      for (const resource of resources) {
        const key = [group, resource, ...names].join(' ');
        if (rows.has(key)) continue;
        const coversNames = ({ resourceNames = [] }: Rule): boolean =>
          resourceNames.length === 0 || (names.length > 0 && names.every((name) => resourceNames.includes(name)));
        const matching = rules.filter((rule) => allows(rule, { verb: '', group, resource }) && coversNames(rule));
        rows.set(key, { group, resource, names, verbs: new Set(matching.flatMap(({ verbs = [] }) => verbs)) });
      }
  return [...rows].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, row]) => row);
}
