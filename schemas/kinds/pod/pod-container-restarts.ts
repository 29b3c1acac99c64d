/** Validation of a container's restart policy, restart rules and resize policy. */
import type { IContainer, IContainerResizePolicy, IContainerRestartRule } from '../../api/core-v1.js';
import { duplicate, invalid, notSupported, required, tooMany } from '../../meta/field-errors.js';
import type { Input } from '../input.js';
import { checkOneOf, type Errors } from './pod-field-rules.js';
import type { Path } from './pod-path.js';

const RESTART_RULES_MAX = 20;
const RESTART_POLICIES: readonly string[] = ['Always', 'Never', 'OnFailure'];
const RESIZABLE: readonly string[] = ['cpu', 'memory'];
const RESIZE_POLICIES: readonly string[] = ['NotRequired', 'RestartContainer'];

/** The resize policy specifies whether a change of cpu or memory restarts the container. */
export function checkResizePolicy(
  errors: Errors,
  path: Path,
  policies: readonly Input<IContainerResizePolicy>[],
  podRestartPolicy: string | undefined,
): void {
  const seen = new Set<string>();
  policies.forEach(({ resourceName = '', restartPolicy = '' }, i) => {
    if (seen.has(resourceName)) errors.push(duplicate(path.index(i), resourceName));
    seen.add(resourceName);
    if (!resourceName) errors.push(required(path));
    else if (!RESIZABLE.includes(resourceName)) errors.push(notSupported(path, resourceName, RESIZABLE));
    if (!restartPolicy) errors.push(required(path));
    else if (!RESIZE_POLICIES.includes(restartPolicy)) errors.push(notSupported(path, restartPolicy, RESIZE_POLICIES));
    if (podRestartPolicy === 'Never' && restartPolicy !== 'NotRequired') {
      errors.push(invalid(path, restartPolicy, "must be 'NotRequired' when pod `restartPolicy` is 'Never'"));
    }
  });
}

const RULE_ACTIONS: readonly string[] = ['Restart', 'RestartAllContainers'];
const EXIT_CODES_MAX = 255;
const RULES_NEED_POLICY = 'must specify restartPolicy when restart rules are used';

function checkRestartRules(errors: Errors, path: Path, rules: readonly Input<IContainerRestartRule>[]): void {
  if (rules.length > RESTART_RULES_MAX) errors.push(tooMany(path, rules.length, RESTART_RULES_MAX));
  rules.forEach(({ action, exitCodes }, i) => {
    const rule = path.index(i);
    checkOneOf(errors, rule, 'action', action ?? '', RULE_ACTIONS);
    const at = rule.child('exitCodes');
    if (!exitCodes) errors.push(required(at, 'must be specified'));
    else checkOneOf(errors, at, 'operator', exitCodes.operator ?? '', ['In', 'NotIn']);
    if (exitCodes?.values && exitCodes.values.length > EXIT_CODES_MAX)
      errors.push(tooMany(at.child('values'), exitCodes.values.length, EXIT_CODES_MAX));
  });
}

/** Validates the container's own `restartPolicy` and its rules, not the pod's. */
export function checkRestart(errors: Errors, path: Path, container: Input<IContainer>): void {
  const { restartPolicy, restartPolicyRules } = container;
  if (restartPolicy !== undefined && !RESTART_POLICIES.includes(restartPolicy)) {
    errors.push(notSupported(path.child('restartPolicy'), restartPolicy, RESTART_POLICIES));
  }
  if (!restartPolicyRules?.length) return;
  if (restartPolicy === undefined) {
    errors.push(required(path.child('restartPolicy'), RULES_NEED_POLICY));
  }
  checkRestartRules(errors, path.child('restartPolicyRules'), restartPolicyRules);
}

/** An init container's rules are not validated if it has no restart policy. */
export function checkInitRestart(errors: Errors, path: Path, container: Input<IContainer>): void {
  if (container.restartPolicy !== undefined) checkRestart(errors, path, container);
  else if (container.restartPolicyRules?.length) errors.push(required(path.child('restartPolicy'), RULES_NEED_POLICY));
}
