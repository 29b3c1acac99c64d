/** Validation of the scopes that select which objects a ResourceQuota counts. */
import type { IResourceQuotaSpec, IScopeSelector, IScopedResourceSelectorRequirement } from '../../api/core-v1.js';
import { invalid, required } from '../../meta/field-errors.js';
import type { Input } from '../input.js';
import type { Errors } from '../pod/pod-field-rules.js';
import { type Path, SPEC } from '../pod/pod-path.js';
import { isQuotaResource } from '../resource-names.js';

const POD_COMPUTE = ['cpu', 'memory', 'limits.cpu', 'limits.memory', 'requests.cpu', 'requests.memory'];
const OF_PODS: readonly string[] = ['pods', ...POD_COMPUTE];
/** The resources that each scope can track. */
const SCOPES: Readonly<Record<string, readonly string[]>> = {
  Terminating: OF_PODS,
  NotTerminating: OF_PODS,
  BestEffort: ['pods'],
  NotBestEffort: OF_PODS,
  PriorityClass: OF_PODS,
  VolumeAttributesClass: ['persistentvolumeclaims', 'requests.storage'],
  CrossNamespacePodAffinity: OF_PODS,
};
/** Scopes that support only the Exists operator. */
const PLAIN = ['BestEffort', 'NotBestEffort', 'Terminating', 'NotTerminating', 'CrossNamespacePodAffinity'];
const EXCLUSIVE = [
  ['BestEffort', 'NotBestEffort'],
  ['Terminating', 'NotTerminating'],
];

const scopeOf = (name: string) => (Object.hasOwn(SCOPES, name) ? SCOPES[name] : undefined);

function checkResources(errors: Errors, path: Path, shown: unknown, scope: string, hard: object): void {
  const counted = scopeOf(scope);
  for (const name of Object.keys(hard).sort()) {
    if (!isQuotaResource(name) || !counted || counted.includes(name)) continue;
    errors.push(invalid(path, shown, 'unsupported scope applied to resource'));
  }
}

function checkExclusive(errors: Errors, path: Path, shown: unknown, scopes: readonly string[]): void {
  for (const pair of EXCLUSIVE) {
    if (pair.every((scope) => scopes.includes(scope))) errors.push(invalid(path, shown, 'conflicting scopes'));
  }
}

function checkExpression(
  errors: Errors,
  path: Path,
  { scopeName = '', operator = '', values = [] }: Input<IScopedResourceSelectorRequirement>,
): void {
  const at = path.child('operator');
  if (PLAIN.includes(scopeName) && operator !== 'Exists') {
    const reason =
      "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity";
    errors.push(invalid(at, operator, reason));
  }
  if (operator === 'In' || operator === 'NotIn') {
    const reason = "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector";
    if (values.length === 0) errors.push(required(path.child('values'), reason));
  } else if (operator === 'Exists' || operator === 'DoesNotExist') {
    const reason = "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector";
    if (values.length > 0) errors.push(invalid(path.child('values'), values, reason));
  } else errors.push(invalid(at, operator, 'not a valid selector operator'));
}

/** Returns the selector as Kubernetes' messages print it, with its Go field names. */
const shownSelector = ({ matchExpressions }: Input<IScopeSelector>) => ({
  MatchExpressions:
    matchExpressions?.map(({ scopeName = '', operator = '', values = null }) => ({
      ScopeName: scopeName,
      Operator: operator,
      Values: values,
    })) ?? null,
});

/** `scopes` and `scopeSelector` of a quota's spec. */
export function checkScopes(errors: Errors, { hard = {}, scopes, scopeSelector }: Input<IResourceQuotaSpec>): void {
  const at = SPEC.child('scopes');
  for (const scope of scopes ?? []) {
    if (!scopeOf(scope)) errors.push(invalid(at, scopes, 'unsupported scope'));
    checkResources(errors, at, scopes, scope, hard);
  }
  checkExclusive(errors, at, scopes, scopes ?? []);
  if (!scopeSelector) return;
  const path = SPEC.child('scopeSelector').child('matchExpressions');
  const expressions = scopeSelector.matchExpressions ?? [];
  const shown = shownSelector(scopeSelector);
  for (const expression of expressions) {
    const { scopeName = '' } = expression;
    if (!scopeOf(scopeName)) errors.push(invalid(path.child('scopeName'), scopeName, 'unsupported scope'));
    checkResources(errors, path, shown, scopeName, hard);
    checkExpression(errors, path, expression);
  }
  const names = expressions.map(({ scopeName }) => scopeName as string);
  checkExclusive(errors, path, scopes, names);
}
