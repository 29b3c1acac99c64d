/** Validation of the scheduling fields: affinity, topology spread, tolerations and scheduling gates. */
import type {
  IAffinity,
  INodeAffinity,
  INodeSelector,
  INodeSelectorRequirement,
  INodeSelectorTerm,
  IPodAffinity,
  IPodAffinityTerm,
  IToleration,
  ITopologySpreadConstraint,
} from '../../api/core-v1.js';
import { duplicate, forbidden, invalid, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { validateLabelSelector, type SelectorInput } from '../../meta/label-selector.js';
import { dns1123Label, dns1123Subdomain, labelValue, qualifiedName } from '../../meta/names.js';
import type { Input } from '../input.js';
import { checkOneOf, checkQualifiedName, type Errors, NOT_POSITIVE } from './pod-field-rules.js';
import type { Path } from './pod-path.js';

const REQUIRED_TERMS = 'requiredDuringSchedulingIgnoredDuringExecution';
const PREFERRED_TERMS = 'preferredDuringSchedulingIgnoredDuringExecution';
const BAD_OPERATOR = 'not a valid selector operator';

function checkNodeRequirement(
  errors: Errors,
  path: Path,
  requirement: Input<INodeSelectorRequirement>,
  checksValues: boolean,
): void {
  const { key = '', operator = '', values = [] } = requirement;
  const at = () => path.child('values');
  if (operator === 'In' || operator === 'NotIn') {
    if (values.length === 0) errors.push(required(at(), "must be specified when `operator` is 'In' or 'NotIn'"));
  } else if (operator === 'Exists' || operator === 'DoesNotExist') {
    if (values.length > 0) {
      errors.push(forbidden(at(), "may not be specified when `operator` is 'Exists' or 'DoesNotExist'"));
    }
  } else if (operator === 'Gt' || operator === 'Lt') {
    if (values.length !== 1)
      errors.push(required(at(), "must be specified single value when `operator` is 'Lt' or 'Gt'"));
  } else {
    errors.push(invalid(path.child('operator'), operator, BAD_OPERATOR));
  }
  checkQualifiedName(errors, () => path.child('key'), key);
  if (!checksValues) return;
  values.forEach((value: string, i: number) => {
    pushInvalid(errors, at().index(i), value, labelValue(value));
  });
}

function checkNodeFieldRequirement(errors: Errors, path: Path, requirement: Input<INodeSelectorRequirement>): void {
  const { key = '', operator = '', values = [] } = requirement;
  if (operator !== 'In' && operator !== 'NotIn') errors.push(invalid(path.child('operator'), operator, BAD_OPERATOR));
  else if (values.length !== 1) {
    const reason = "must be only one value when `operator` is 'In' or 'NotIn' for node field selector";
    errors.push(required(path.child('values'), reason));
  }
  if (key !== 'metadata.name') {
    errors.push(invalid(path.child('key'), key, 'not a valid field selector key'));
    return;
  }
  values.forEach((value: string, i: number) => {
    pushInvalid(errors, path.child('values').index(i), value, dns1123Subdomain(value));
  });
}

function checkNodeTerm(errors: Errors, path: Path, term: Input<INodeSelectorTerm>, checksValues: boolean): void {
  term.matchExpressions?.forEach((requirement, i) => {
    checkNodeRequirement(errors, path.child('matchExpressions').index(i), requirement, checksValues);
  });
  term.matchFields?.forEach((requirement, i) => {
    checkNodeFieldRequirement(errors, path.child('matchFields').index(i), requirement);
  });
}

/** Validates a node selector of a pod, volume, claim or device. */
export function checkNodeSelector(errors: Errors, path: Path, { nodeSelectorTerms = [] }: Input<INodeSelector>): void {
  const at = path.child('nodeSelectorTerms');
  if (nodeSelectorTerms.length === 0) errors.push(required(at, 'must have at least one node selector term'));
  nodeSelectorTerms.forEach((term, i) => {
    checkNodeTerm(errors, at.index(i), term, true);
  });
}

function checkWeight(errors: Errors, path: Path, weight = 0): void {
  if (weight <= 0 || weight > 100) errors.push(invalid(path.child('weight'), weight, 'must be in the range 1-100'));
}

export function checkNodeAffinity(errors: Errors, path: Path, affinity: Input<INodeAffinity>): void {
  const must = affinity[REQUIRED_TERMS];
  if (must) checkNodeSelector(errors, path.child(REQUIRED_TERMS), must);
  affinity[PREFERRED_TERMS]?.forEach(({ weight, preference }, i) => {
    const at = path.child(PREFERRED_TERMS).index(i);
    checkWeight(errors, at, weight);
    checkNodeTerm(errors, at.child('preference'), preference ?? {}, false);
  });
}

function checkLabelKeys(
  errors: Errors,
  path: Path,
  keys: readonly string[] | undefined,
  selector: SelectorInput | undefined,
): void {
  if (!keys?.length) return;
  if (!selector) return void errors.push(forbidden(path, 'must not be specified when labelSelector is not set'));
  keys.forEach((key, i) => {
    pushInvalid(errors, path.index(i), key, qualifiedName(key));
  });
}

function checkMatchLabelKeys(errors: Errors, path: Path, term: Input<IPodAffinityTerm>): void {
  const { matchLabelKeys = [], mismatchLabelKeys = [], labelSelector } = term;
  checkLabelKeys(errors, path.child('matchLabelKeys'), matchLabelKeys, labelSelector);
  checkLabelKeys(errors, path.child('mismatchLabelKeys'), mismatchLabelKeys, labelSelector);
  const selected = new Set(Object.keys(labelSelector?.matchLabels ?? {}));
  for (const { key } of labelSelector?.matchExpressions ?? []) {
    if (key === undefined) continue;
    // On create, each of matchLabelKeys is added to the selector once. A second occurrence means that it was already
    // there.
    const index = matchLabelKeys.indexOf(key);
    if (index >= 0 && selected.has(key)) {
      errors.push(invalid(path.index(index), key, 'exists in both matchLabelKeys and labelSelector'));
    }
    selected.add(key);
  }
  matchLabelKeys.forEach((key: string, i: number) => {
    if (!mismatchLabelKeys.includes(key)) return;
    const reason = 'exists in both matchLabelKeys and mismatchLabelKeys';
    errors.push(invalid(path.child('matchLabelKeys').index(i), key, reason));
  });
}

function checkPodTerm(errors: Errors, path: Path, term: Input<IPodAffinityTerm>): void {
  const { labelSelector, namespaceSelector, topologyKey = '' } = term;
  errors.push(...validateLabelSelector(labelSelector, String(path.child('labelSelector'))));
  errors.push(...validateLabelSelector(namespaceSelector, String(path.child('namespaceSelector'))));
  for (const name of term.namespaces ?? []) pushInvalid(errors, path.child('namespace'), name, dns1123Label(name));
  checkMatchLabelKeys(errors, path, term);
  if (!topologyKey) errors.push(required(path.child('topologyKey'), 'can not be empty'));
  checkQualifiedName(errors, () => path.child('topologyKey'), topologyKey);
}

function checkPodAffinity(errors: Errors, path: Path, affinity: Input<IPodAffinity>): void {
  affinity[REQUIRED_TERMS]?.forEach((term, i) => {
    checkPodTerm(errors, path.child(REQUIRED_TERMS).index(i), term);
  });
  affinity[PREFERRED_TERMS]?.forEach(({ weight, podAffinityTerm }, i) => {
    const at = path.child(PREFERRED_TERMS).index(i);
    checkWeight(errors, at, weight);
    checkPodTerm(errors, at.child('podAffinityTerm'), podAffinityTerm ?? {});
  });
}

export function checkAffinity(errors: Errors, path: Path, affinity: Input<IAffinity>): void {
  const { nodeAffinity, podAffinity, podAntiAffinity } = affinity;
  if (nodeAffinity) checkNodeAffinity(errors, path.child('nodeAffinity'), nodeAffinity);
  if (podAffinity) checkPodAffinity(errors, path.child('podAffinity'), podAffinity);
  if (podAntiAffinity) checkPodAffinity(errors, path.child('podAntiAffinity'), podAntiAffinity);
}

const UNSATISFIABLE: readonly string[] = ['DoNotSchedule', 'ScheduleAnyway'];
const INCLUSION: readonly string[] = ['Honor', 'Ignore'];

function checkMinDomains(
  errors: Errors,
  path: Path,
  { minDomains, whenUnsatisfiable }: Input<ITopologySpreadConstraint>,
): void {
  if (minDomains === undefined) return;
  const at = path.child('minDomains');
  if (minDomains <= 0) errors.push(invalid(at, minDomains, NOT_POSITIVE));
  if (whenUnsatisfiable === 'DoNotSchedule') return;
  const reason = `can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ${whenUnsatisfiable ?? ''}`;
  errors.push(invalid(at, minDomains, reason));
}

export function checkTopologySpread(
  errors: Errors,
  path: Path,
  constraints: readonly Input<ITopologySpreadConstraint>[],
): void {
  const pairs = constraints.map(
    ({ topologyKey = '', whenUnsatisfiable = '' }) => `{${topologyKey}, ${whenUnsatisfiable}}`,
  );
  const lastIndexes = new Map(pairs.map((pair, i) => [pair, i]));
  constraints.forEach((constraint, i) => {
    const at = path.index(i);
    const { maxSkew = 0, topologyKey = '', whenUnsatisfiable = '', labelSelector } = constraint;
    if (maxSkew <= 0) errors.push(invalid(at.child('maxSkew'), maxSkew, NOT_POSITIVE));
    if (!topologyKey) errors.push(required(at.child('topologyKey'), 'can not be empty'));
    if (!UNSATISFIABLE.includes(whenUnsatisfiable)) {
      errors.push(notSupported(at.child('whenUnsatisfiable'), whenUnsatisfiable, UNSATISFIABLE));
    }
    if (lastIndexes.get(pairs[i]!) !== i) {
      errors.push(duplicate(at.child('{topologyKey, whenUnsatisfiable}'), pairs[i]));
    }
    checkMinDomains(errors, at, constraint);
    checkOneOf(errors, at, 'nodeAffinityPolicy', constraint.nodeAffinityPolicy, INCLUSION);
    checkOneOf(errors, at, 'nodeTaintsPolicy', constraint.nodeTaintsPolicy, INCLUSION);
    checkMatchLabelKeys(errors, at, constraint);
    if (labelSelector) errors.push(...validateLabelSelector(labelSelector, String(at.child('labelSelector'))));
  });
}

const EFFECTS: readonly string[] = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'];

function checkTolerationValue(errors: Errors, path: Path, operator: string, value: string): void {
  if (operator === '' || operator === 'Equal') {
    const messages = labelValue(value);
    if (messages.length > 0) errors.push(invalid(path.child('operator'), value, messages.join(';')));
  } else if (operator === 'Exists') {
    if (value) errors.push(invalid(path.child('operator'), value, "value must be empty when `operator` is 'Exists'"));
  } else {
    errors.push(notSupported(path.child('operator'), operator, ['Equal', 'Exists', 'Lt', 'Gt']));
  }
}

export function checkTolerations(errors: Errors, path: Path, tolerations: readonly Input<IToleration>[]): void {
  for (let i = 0; i < tolerations.length; i++) {
    const { key = '', operator = '', value = '', effect = '', tolerationSeconds } = tolerations[i]!;
    const at = path.index(i);
    if (key) checkQualifiedName(errors, () => at.child('key'), key);
    if (!key && operator !== 'Exists') {
      const reason = 'operator must be Exists when `key` is empty, which means "match all values and all keys"';
      errors.push(invalid(at.child('operator'), operator, reason));
    }
    if (tolerationSeconds !== undefined && effect !== 'NoExecute') {
      errors.push(invalid(at.child('effect'), effect, "effect must be 'NoExecute' when `tolerationSeconds` is set"));
    }
    checkTolerationValue(errors, at, operator, value);
    if (effect && !EFFECTS.includes(effect)) errors.push(notSupported(at.child('effect'), effect, EFFECTS));
  }
}

export function checkSchedulingGates(errors: Errors, path: Path, gates: readonly { name?: string }[]): void {
  const seen = new Set<string>();
  gates.forEach(({ name = '' }, i) => {
    checkQualifiedName(errors, () => path.index(i), name);
    if (seen.has(name)) errors.push(duplicate(path.index(i), name));
    seen.add(name);
  });
}
