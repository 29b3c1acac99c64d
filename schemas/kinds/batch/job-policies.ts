/** Validation of a Job's pod failure policy and success policy. */
import type {
  IJobSpec,
  IPodFailurePolicyOnExitCodesRequirement,
  IPodFailurePolicyOnPodConditionsPattern,
  IPodFailurePolicyRule,
  ISuccessPolicyRule,
} from '../../api/batch-v1.js';
import {
  duplicate,
  invalid,
  invalidTogether,
  notSupported,
  required,
  tooLong,
  tooMany,
} from '../../meta/field-errors.js';
import { asGoStruct, type GoStruct } from '../../meta/go-struct.js';
import type { Input } from '../input.js';
import { countIndexes } from './index-intervals.js';
import { checkNotNegative, checkQualifiedName, type Errors } from '../pod/pod-field-rules.js';
import type { Path } from '../pod/pod-path.js';

const SUCCESS_RULE: GoStruct = { SucceededIndexes: null, SucceededCount: null };
const RULES_MAX = 20;
const EXIT_CODES_MAX = 255;
const PATTERNS_MAX = 20;
const INDEXES_BYTES_MAX = 64 * 1024;
const ACTIONS: readonly string[] = ['Count', 'FailIndex', 'FailJob', 'Ignore'];
const OPERATORS: readonly string[] = ['In', 'NotIn'];
const STATUSES: readonly string[] = ['False', 'True', 'Unknown'];

/** `["Count" "Ignore"]`, as Go prints a list. */
const formatList = (values: readonly string[]) => `[${values.map((value) => JSON.stringify(value)).join(' ')}]`;

function checkChoice(errors: Errors, path: Path, value: string | undefined, supported: readonly string[]): void {
  if (!value) errors.push(required(path, `valid values: ${formatList(supported)}`));
  else if (!supported.includes(value)) errors.push(notSupported(path, value, supported));
}

function checkExitCodes(
  errors: Errors,
  path: Path,
  onExitCodes: Input<IPodFailurePolicyOnExitCodesRequirement>,
  containers: readonly string[],
): void {
  const { operator, containerName, values = [] } = onExitCodes;
  const at = path.child('values');
  checkChoice(errors, path.child('operator'), operator, OPERATORS);
  if (containerName !== undefined && !containers.includes(containerName)) {
    const reason = 'must be one of the container or initContainer names in the pod template';
    errors.push(invalid(path.child('containerName'), containerName, reason));
  }
  if (values.length === 0) errors.push(invalid(at, onExitCodes.values, 'at least one value is required'));
  else if (values.length > EXIT_CODES_MAX) errors.push(tooMany(at, values.length, EXIT_CODES_MAX));
  const seen = new Set<number>();
  values.forEach((value: number, i: number) => {
    if (operator === 'In' && value === 0) errors.push(invalid(at.index(i), value, 'must not be 0 for the In operator'));
    if (seen.has(value)) errors.push(duplicate(at.index(i), value));
    seen.add(value);
  });
  if (values.some((value: number, i: number) => i > 0 && values[i - 1]! > value)) {
    errors.push(invalid(at, values, 'must be ordered'));
  }
}

function checkPatterns(
  errors: Errors,
  path: Path,
  patterns: readonly Input<IPodFailurePolicyOnPodConditionsPattern>[],
): void {
  if (patterns.length > PATTERNS_MAX) errors.push(tooMany(path, patterns.length, PATTERNS_MAX));
  patterns.forEach(({ type = '', status }, i) => {
    checkQualifiedName(errors, () => path.index(i).child('type'), type);
    checkChoice(errors, path.index(i).child('status'), status, STATUSES);
  });
}

function checkFailureRule(
  errors: Errors,
  path: Path,
  rule: Input<IPodFailurePolicyRule>,
  spec: Input<IJobSpec>,
  containers: readonly string[],
): void {
  const { action, onExitCodes, onPodConditions = [] } = rule;
  if (action === 'FailIndex') {
    if (spec.backoffLimitPerIndex === undefined) {
      errors.push(invalid(path.child('action'), action, 'requires the backoffLimitPerIndex to be set'));
    }
  } else checkChoice(errors, path.child('action'), action, ACTIONS);
  const hasPatterns = onPodConditions.length > 0;
  if (onExitCodes) checkExitCodes(errors, path.child('onExitCodes'), onExitCodes, containers);
  if (hasPatterns) checkPatterns(errors, path.child('onPodConditions'), onPodConditions);
  if (onExitCodes && hasPatterns) {
    errors.push(invalidTogether(path, 'specifying both OnExitCodes and OnPodConditions is not supported'));
  }
  if (!onExitCodes && !hasPatterns) {
    errors.push(invalidTogether(path, 'specifying one of OnExitCodes and OnPodConditions is required'));
  }
}

/** `podFailurePolicy` of a JobSpec. */
export function checkFailurePolicy(errors: Errors, path: Path, spec: Input<IJobSpec>): void {
  const { containers = [], initContainers = [] } = spec.template?.spec ?? {};
  const names = [...containers, ...initContainers].map(({ name }) => name as string);
  const rules = spec.podFailurePolicy?.rules ?? [];
  const at = path.child('rules');
  if (rules.length > RULES_MAX) errors.push(tooMany(at, rules.length, RULES_MAX));
  rules.forEach((rule, i) => {
    checkFailureRule(errors, at.index(i), rule, spec, names);
  });
}

function checkSuccessRule(errors: Errors, path: Path, rule: Input<ISuccessPolicyRule>, completions: number): void {
  const { succeededCount: count, succeededIndexes: indexes } = rule;
  if (count === undefined && indexes === undefined) {
    errors.push(required(path, 'at least one of succeededCount or succeededIndexes must be specified'));
  }
  let named = 0;
  if (indexes !== undefined) {
    const at = path.child('succeededIndexes');
    if (indexes.length > INDEXES_BYTES_MAX) errors.push(tooLong(at, '', INDEXES_BYTES_MAX));
    const counted = countIndexes(indexes, completions);
    if (typeof counted === 'number') named = counted;
    else errors.push(invalid(at, indexes, `error parsing succeededIndexes: ${counted}`));
  }
  if (count === undefined) return;
  const at = path.child('succeededCount');
  const reason = (max: number, what: string) => `must be less than or equal to ${max} (the number of ${what})`;
  checkNotNegative(errors, path, 'succeededCount', count);
  if (count > completions) errors.push(invalid(at, count, reason(completions, 'specified completions')));
  if (indexes !== undefined && count > named) {
    errors.push(invalid(at, count, reason(named, 'indexes in the specified succeededIndexes field')));
  }
}

/** `successPolicy` of a JobSpec. */
export function checkSuccessPolicy(errors: Errors, path: Path, spec: Input<IJobSpec>): void {
  const { successPolicy, completionMode, completions = 0 } = spec;
  if (completionMode !== 'Indexed') {
    const shown = { Rules: successPolicy?.rules?.map((rule: object) => asGoStruct(rule, SUCCESS_RULE)) ?? null };
    errors.push(invalid(path, shown, 'requires indexed completion mode'));
    return;
  }
  const rules = successPolicy?.rules ?? [];
  const at = path.child('rules');
  if (rules.length === 0) {
    errors.push(required(at, 'at least one rules must be specified when the successPolicy is specified'));
  }
  if (rules.length > RULES_MAX) errors.push(tooMany(at, rules.length, RULES_MAX));
  rules.forEach((rule, i) => {
    checkSuccessRule(errors, at.index(i), rule, completions);
  });
}
