/** Defaults and validation of a JobSpec, in a Job or in a CronJob's template. */
import type { IJobSpec } from '../../api/batch-v1.js';
import { invalid, notSupported, pushInvalid, required, tooLong } from '../../meta/field-errors.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { Input } from '../input.js';
import { defaultPodTemplate } from '../pod/pod-defaults.js';
import { checkNotNegative, type Errors, INT32_MAX } from '../pod/pod-field-rules.js';
import type { Path } from '../pod/pod-path.js';
import { checkPodTemplate } from '../pod/pod-validation.js';
import { checkFailurePolicy, checkSuccessPolicy } from './job-policies.js';

const INDEXES_MAX = 100_000;
/** Above this many completions, tighter limits apply so that the status's index lists stay bounded. */
const COMPLETIONS_SOFT_MAX = 100_000;
const HIGH_COMPLETIONS_MAX = 10_000;
const MANAGED_BY_MAX = 63;
const MODES: readonly string[] = ['NonIndexed', 'Indexed'];
const HTTP_PATH = "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+";
const httpPath = new RegExp(`^${HTTP_PATH}$`);

/** Sets the only defaults that Kubernetes gives to a CronJob's template: those of failure patterns and of the pod. */
export function defaultJobTemplate(spec: Input<IJobSpec>): void {
  for (const rule of spec.podFailurePolicy?.rules ?? []) {
    for (const pattern of rule.onPodConditions ?? []) pattern.status ||= 'True';
  }
  spec.template ??= {};
  defaultPodTemplate(spec.template);
}

export function defaultJobSpec(spec: Input<IJobSpec>): void {
  if (spec.completions === undefined && spec.parallelism === undefined) spec.completions = 1;
  spec.parallelism ??= 1;
  spec.backoffLimit ??= spec.backoffLimitPerIndex === undefined ? 6 : INT32_MAX;
  spec.completionMode ??= 'NonIndexed';
  spec.suspend ??= false;
  spec.podReplacementPolicy ??= spec.podFailurePolicy ? 'Failed' : 'TerminatingOrFailed';
  spec.manualSelector ??= false;
  defaultJobTemplate(spec);
}

const COUNTS = [
  'parallelism',
  'completions',
  'activeDeadlineSeconds',
  'backoffLimit',
  'ttlSecondsAfterFinished',
  'backoffLimitPerIndex',
  'maxFailedIndexes',
] as const;

/** `example.org/controller`. */
function checkManagedBy(errors: Errors, path: Path, managedBy: string): void {
  const slash = managedBy.indexOf('/');
  const [host, rest] = [managedBy.slice(0, slash), managedBy.slice(slash + 1)];
  if (!managedBy) errors.push(required(path));
  else if (slash < 1 || !rest) {
    errors.push(invalid(path, managedBy, 'must be a domain-prefixed path (such as "acme.io/foo")'));
  } else {
    pushInvalid(errors, path, host, dns1123Subdomain(host));
    if (!httpPath.test(rest)) {
      errors.push(invalid(path, rest, `Invalid path (regex used for validation is '${HTTP_PATH}')`));
    }
  }
  if (managedBy.length > MANAGED_BY_MAX) errors.push(tooLong(path, '', MANAGED_BY_MAX));
}

function checkManyCompletions(errors: Errors, path: Path, { parallelism, maxFailedIndexes }: Input<IJobSpec>): void {
  const reason = `must be less than or equal to ${HIGH_COMPLETIONS_MAX} when completions are above ${COMPLETIONS_SOFT_MAX} and used with backoff limit per index`;
  const failedAt = path.child('maxFailedIndexes');
  if (maxFailedIndexes === undefined) {
    errors.push(required(failedAt, `must be specified when completions is above ${COMPLETIONS_SOFT_MAX}`));
  }
  if (parallelism !== undefined && parallelism > HIGH_COMPLETIONS_MAX)
    errors.push(invalid(path.child('parallelism'), parallelism, reason));
  if (maxFailedIndexes !== undefined && maxFailedIndexes > HIGH_COMPLETIONS_MAX)
    errors.push(invalid(failedAt, maxFailedIndexes, reason));
}

function checkIndexed(errors: Errors, path: Path, spec: Input<IJobSpec>): void {
  const { completions, parallelism, maxFailedIndexes } = spec;
  const failedAt = path.child('maxFailedIndexes');
  if (completions === undefined) errors.push(required(path.child('completions'), 'when completion mode is Indexed'));
  if (parallelism !== undefined && parallelism > INDEXES_MAX) {
    const reason = `must be less than or equal to ${INDEXES_MAX} when completion mode is Indexed`;
    errors.push(invalid(path.child('parallelism'), parallelism, reason));
  }
  if (completions !== undefined && maxFailedIndexes !== undefined && maxFailedIndexes > completions) {
    errors.push(invalid(failedAt, maxFailedIndexes, 'must be less than or equal to completions'));
  }
  if (maxFailedIndexes !== undefined && maxFailedIndexes > INDEXES_MAX) {
    errors.push(invalid(failedAt, maxFailedIndexes, `must be less than or equal to ${INDEXES_MAX}`));
  }
  if (completions !== undefined && completions > COMPLETIONS_SOFT_MAX && spec.backoffLimitPerIndex !== undefined) {
    checkManyCompletions(errors, path, spec);
  }
}

function checkMode(errors: Errors, path: Path, spec: Input<IJobSpec>): void {
  const { completionMode = 'NonIndexed' } = spec;
  if (!MODES.includes(completionMode)) {
    errors.push(notSupported(path.child('completionMode'), completionMode, MODES));
  }
  if (completionMode === 'Indexed') return checkIndexed(errors, path, spec);
  if (completionMode !== 'NonIndexed') return;
  for (const field of ['backoffLimitPerIndex', 'maxFailedIndexes'] as const) {
    if (spec[field] === undefined) continue;
    errors.push(invalid(path.child(field), spec[field], 'requires indexed completion mode'));
  }
}

function checkPolicies(errors: Errors, path: Path, spec: Input<IJobSpec>): void {
  const { podFailurePolicy, successPolicy, podReplacementPolicy: replacement } = spec;
  if (podFailurePolicy) checkFailurePolicy(errors, path.child('podFailurePolicy'), spec);
  if (successPolicy) checkSuccessPolicy(errors, path.child('successPolicy'), spec);
  if (replacement === undefined) return;
  const supported = podFailurePolicy ? ['Failed'] : ['Failed', 'TerminatingOrFailed'];
  if (!supported.includes(replacement)) {
    errors.push(notSupported(path.child('podReplacementPolicy'), replacement, supported));
  }
}

function checkRestartPolicy(errors: Errors, path: Path, { template, podFailurePolicy }: Input<IJobSpec>): void {
  const policy = template?.spec?.restartPolicy;
  const at = path.child('template').child('spec').child('restartPolicy');
  if (!policy || policy === 'Always') {
    errors.push(required(at, 'valid values: "OnFailure", "Never"'));
  } else if (policy !== 'OnFailure' && policy !== 'Never') {
    errors.push(notSupported(at, policy, ['OnFailure', 'Never']));
  } else if (podFailurePolicy && policy !== 'Never') {
    errors.push(invalid(at, policy, 'only "Never" is supported when podFailurePolicy is specified'));
  }
}

/** Validates everything except the selector, which a CronJob's template does not have. */
export function checkJobSpec(errors: Errors, path: Path, spec: Input<IJobSpec>): void {
  for (const field of COUNTS) checkNotNegative(errors, path, field, spec[field]);
  if (spec.maxFailedIndexes !== undefined && spec.backoffLimitPerIndex === undefined) {
    errors.push(required(path.child('backoffLimitPerIndex'), 'when maxFailedIndexes is specified'));
  }
  if (spec.managedBy !== undefined) checkManagedBy(errors, path.child('managedBy'), spec.managedBy);
  checkMode(errors, path, spec);
  checkPolicies(errors, path, spec);
  checkPodTemplate(errors, path.child('template'), spec.template ?? {});
  checkRestartPolicy(errors, path, spec);
}
