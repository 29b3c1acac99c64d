/**
 * Defaults and validation of the rules, selectors and match conditions that select requests for a webhook or admission
 * policy.
 */
import type {
  IMatchCondition,
  IMatchResources,
  INamedRuleWithOperations,
  IRuleWithOperations,
} from '../../api/admissionregistration-v1.js';
import { duplicate, invalid, notSupported, pushInvalid, required, tooMany } from '../../meta/field-errors.js';
import { validateLabelSelector } from '../../meta/label-selector.js';
import { pathSegment, qualifiedName } from '../../meta/names.js';
import { checkCondition } from './admission-expression.js';
import { checkEnum, checkOneOf, type Errors } from '../pod/pod-field-rules.js';
import type { Path } from '../pod/pod-path.js';

export const FAILURE_POLICIES: readonly string[] = ['Fail', 'Ignore'];
export const MATCH_POLICIES: readonly string[] = ['Equivalent', 'Exact'];
export const REINVOCATION_POLICIES: readonly string[] = ['IfNeeded', 'Never'];
const SCOPES: readonly string[] = ['*', 'Cluster', 'Namespaced'];
const OPERATIONS: readonly string[] = ['*', 'CONNECT', 'CREATE', 'DELETE', 'UPDATE'];
const CONDITIONS_MAX = 64;

const mixesWildcard = (list: readonly string[]) => list.length > 1 && list.includes('*');

// Rejects entries that an earlier wildcard already covers: `x/*` covers all subresources of x, and `*\/x` covers
// subresource x of all resources.
function checkRepeats(errors: Errors, path: Path, resources: readonly string[]): void {
  const seenWildcards = new Set<string>();
  resources.forEach((text, i) => {
    if (text === '') return void errors.push(required(path.index(i)));
    const slash = text.indexOf('/');
    if (slash < 0) return;
    const wildcards = [`${text.slice(0, slash)}/*`, `*/${text.slice(slash + 1)}`];
    for (const whole of wildcards) {
      if (seenWildcards.has(whole)) {
        errors.push(invalid(path.index(i), text, `if '${whole}' is present, must not specify ${text}`));
      }
    }
    for (const whole of wildcards) if (whole === text) seenWildcards.add(whole);
  });
}

function checkResources(errors: Errors, path: Path, resources: readonly string[]): void {
  if (resources.length === 0) errors.push(required(path));
  checkRepeats(errors, path, resources);
  if (resources.length > 1 && resources.includes('*/*')) {
    errors.push(invalid(path, resources, "if '*/*' is present, must not specify other resources"));
  }
  const lastWhole = resources.findLast((text) => text !== '' && !text.includes('/'));
  if (resources.includes('*') && lastWhole !== '*') {
    const reason = "if '*' is present, must not specify other resources without subresources";
    errors.push(invalid(path, resources, reason));
  }
}

function checkOperations(errors: Errors, path: Path, operations: readonly string[]): void {
  if (operations.length === 0) errors.push(required(path));
  if (mixesWildcard(operations)) {
    errors.push(invalid(path, operations, "if '*' is present, must not specify other operations"));
  }
  operations.forEach((operation, i) => {
    if (!OPERATIONS.includes(operation)) errors.push(notSupported(path.index(i), operation, OPERATIONS));
  });
}

export function checkRule(errors: Errors, path: Path, rule: IRuleWithOperations): void {
  const { operations = [], apiGroups = [], apiVersions = [], resources = [], scope } = rule;
  checkOperations(errors, path.child('operations'), operations);
  const groups = path.child('apiGroups');
  if (apiGroups.length === 0) errors.push(required(groups));
  if (mixesWildcard(apiGroups)) {
    errors.push(invalid(groups, apiGroups, "if '*' is present, must not specify other API groups"));
  }
  const versions = path.child('apiVersions');
  if (apiVersions.length === 0) errors.push(required(versions));
  if (mixesWildcard(apiVersions)) {
    errors.push(invalid(versions, apiVersions, "if '*' is present, must not specify other API versions"));
  }
  apiVersions.forEach((version, i) => {
    if (version === '') errors.push(required(versions.index(i)));
  });
  checkResources(errors, path.child('resources'), resources);
  checkOneOf(errors, path, 'scope', scope, SCOPES);
}

function checkNamedRule(errors: Errors, path: Path, rule: INamedRuleWithOperations): void {
  const names = rule.resourceNames ?? [];
  names.forEach((name, i) => {
    const at = path.child('resourceNames').index(i);
    pushInvalid(errors, at, name, pathSegment(name));
    if (names.indexOf(name) < i) errors.push(duplicate(at, name));
  });
  checkRule(errors, path, rule);
}

/** Applies the rules' defaults in place. */
export function defaultRules(rules: readonly { scope?: string }[] | undefined): void {
  for (const rule of rules ?? []) rule.scope ??= '*';
}

/** Applies the defaults in place. */
export function defaultMatchResources(match: IMatchResources | undefined): void {
  if (!match) return;
  match.matchPolicy ??= 'Equivalent';
  match.namespaceSelector ??= {};
  match.objectSelector ??= {};
  defaultRules(match.resourceRules);
  defaultRules(match.excludeResourceRules);
}

/** Defaults must have been applied. */
export function checkMatchResources(errors: Errors, path: Path, match: IMatchResources): void {
  checkEnum(errors, path, 'matchPolicy', match.matchPolicy, MATCH_POLICIES);
  for (const field of ['namespaceSelector', 'objectSelector'] as const) {
    errors.push(...validateLabelSelector(match[field] as never, String(path.child(field))));
  }
  for (const field of ['resourceRules', 'excludeResourceRules'] as const) {
    match[field]?.forEach((rule, i) => {
      checkNamedRule(errors, path.child(field).index(i), rule);
    });
  }
}

/** `hasParams` is true if the conditions can refer to their policy's parameters. */
export function checkMatchConditions(
  errors: Errors,
  path: Path,
  conditions: readonly IMatchCondition[] = [],
  hasParams = false,
): void {
  if (conditions.length > CONDITIONS_MAX) errors.push(tooMany(path, conditions.length, CONDITIONS_MAX));
  const seen = new Set<string>();
  conditions.forEach(({ name, expression }, i) => {
    const at = path.index(i);
    checkCondition(errors, at.child('expression'), expression, hasParams);
    if (!name) return void errors.push(required(at.child('name')));
    pushInvalid(errors, at.child('name'), name, qualifiedName(name));
    if (seen.has(name)) errors.push(duplicate(at.child('name'), name));
    seen.add(name);
  });
}

/** DELETE is excluded, because it has no object that a policy could mutate. */
const MUTATING_OPERATIONS: readonly string[] = ['*', 'CONNECT', 'CREATE', 'UPDATE'];

/** `path` is that of the MatchResources. */
export function checkMutatingOperations(errors: Errors, path: Path, match: IMatchResources | undefined): void {
  const at = path.child('resourceRules').child('operations');
  for (const operation of match?.resourceRules?.flatMap(({ operations }) => operations ?? []) ?? []) {
    if (!MUTATING_OPERATIONS.includes(operation)) errors.push(notSupported(at, operation, MUTATING_OPERATIONS));
  }
}
