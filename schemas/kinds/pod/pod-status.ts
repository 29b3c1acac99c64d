/** A pod's initial status, and the rules for status updates. */
import type { IContainer, IContainerStatus, IPodCondition, IPodSpec, IPodStatus } from '../../api/core-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { duplicate, forbidden, IMMUTABLE, invalid, pushInvalid } from '../../meta/field-errors.js';
import { dns1123Subdomain, qualifiedName } from '../../meta/names.js';
import { CLAIM_FIELDS } from './claim-fields.js';
import type { Input, PodInput } from '../input.js';
import { isIpv4 } from '../networking/ip-rules.js';
import { checkPodAnnotationUpdate } from './pod-annotations.js';
import { checkAddress } from './pod-dns.js';
import { checkId, checkIds, type Errors } from './pod-field-rules.js';
import { METADATA, type Path, STATUS } from './pod-path.js';
import { qosClassOf } from './pod-qos.js';
import { checkClaimStatuses } from './pod-claim-statuses.js';
import { formatTime } from '../../meta/time.js';

const GATED_MESSAGE = 'Scheduling is blocked due to non-empty scheduling gates';

/** The status of a pod that is being created. */
export function initialPodStatus(pod: PodInput, nowMs: number): object {
  const status = { phase: 'Pending', qosClass: qosClassOf(pod) };
  if (!pod.spec.schedulingGates?.length) return status;
  const gated = { type: 'PodScheduled', status: 'False', reason: 'SchedulingGated', message: GATED_MESSAGE };
  return { ...status, conditions: [{ ...gated, lastTransitionTime: formatTime(nowMs) }] };
}

/** A condition written without observedGeneration keeps its previous one. */
function withGenerations(
  conditions: readonly Input<IPodCondition>[] | undefined,
  previous: readonly Input<IPodCondition>[] | undefined,
) {
  if (!conditions || !previous || conditions === previous) return conditions;
  if (conditions.every(({ observedGeneration }) => observedGeneration)) return conditions;
  return conditions.map((condition) => {
    if (condition.observedGeneration) return condition;
    const observedGeneration = previous.find(({ type }) => type === condition.type)?.observedGeneration;
    return observedGeneration ? { ...condition, observedGeneration } : condition;
  });
}

/** Resets in place on `next` everything except the status, labels, annotations and finalizers. */
export function preparePodStatusUpdate(next: PodInput, previous: PodInput): void {
  next.spec = previous.spec;
  next.metadata.ownerReferences = previous.metadata.ownerReferences;
  const { status = {} } = next;
  const before = previous.status ?? {};
  // Clients that do not know these fields would clear them, and the pod's claims could never be released.
  const omitted = CLAIM_FIELDS.filter((field) => before[field] && !status[field]);
  const conditions = withGenerations(status.conditions, before.conditions);
  const qosClass = status.qosClass || before.qosClass;
  const observedGeneration = status.observedGeneration || before.observedGeneration;
  if (
    next.status &&
    omitted.length === 0 &&
    conditions === status.conditions &&
    qosClass === status.qosClass &&
    observedGeneration === status.observedGeneration
  ) {
    return;
  }
  next.status = { ...status, ...Object.fromEntries(omitted.map((field) => [field, before[field]])) };
  if (conditions) next.status.conditions = conditions;
  if (qosClass) next.status.qosClass = qosClass;
  if (observedGeneration) next.status.observedGeneration = observedGeneration;
}

const NO_GENERATION = 'must be a non-negative integer';
const SYSTEM_CONDITIONS: readonly string[] = ['PodScheduled', 'Ready', 'Initialized'];

function checkConditions(errors: Errors, conditions: readonly Input<IPodCondition>[]): void {
  for (let i = 0; i < conditions.length; i++) {
    const { type = '', observedGeneration = 0 } = conditions[i]!;
    if (observedGeneration < 0)
      errors.push(
        invalid(STATUS.child('conditions').index(i).child('observedGeneration'), observedGeneration, NO_GENERATION),
      );
    if (SYSTEM_CONDITIONS.includes(type)) continue;
    const messages = qualifiedName(type);
    if (messages.length > 0) pushInvalid(errors, METADATA.child('conditions').index(i).child('Type'), type, messages);
  }
}

/** A terminated container that cannot be restarted must stay terminated. */
function checkTransitions(
  errors: Errors,
  field: string,
  next: readonly Input<IContainerStatus>[] = [],
  previous: readonly Input<IContainerStatus>[] = [],
  restartPolicy: string | undefined,
  sidecars: readonly (string | undefined)[],
): void {
  if (restartPolicy === 'Always' || next === previous) return;
  previous.forEach(({ name, state }, i) => {
    const ended = state?.terminated;
    if (!ended || (ended.exitCode !== 0 && restartPolicy === 'OnFailure') || sidecars.includes(name)) return;
    for (const status of next) {
      if (status.name !== name || status.state?.terminated) continue;
      const at = STATUS.child(field).index(i).child('state');
      errors.push(forbidden(at, 'may not be transitioned to non-terminated state'));
    }
  });
}

/** Returns the names of the containers whose own restart policy allows a restart. */
function restartable(containers: readonly Input<IContainer>[] = []): (string | undefined)[] {
  return containers
    .filter(
      (container) =>
        (container.restartPolicy && container.restartPolicy !== 'Never') || container.restartPolicyRules?.length,
    )
    .map(({ name }) => name);
}

function checkAddresses(errors: Errors, path: Path, list: readonly { ip?: string }[]): void {
  list.forEach(({ ip = '' }, i) => {
    checkAddress(errors, path.index(i), ip);
  });
  if (list.length < 2) return;
  const families = new Set(list.map(({ ip = '' }) => isIpv4(ip)));
  if (families.size !== 2 || list.length > 2) {
    errors.push(invalid(path, list, 'may specify no more than one IP for each IP family'));
  }
  list.forEach((address, i) => {
    if (list.findIndex(({ ip }) => ip === address.ip) < i) errors.push(duplicate(path.index(i), address));
  });
}

/** An image may name a higher user ID than a pod spec can. */
const UID_MAX = 2 ** 32 - 1;

function checkUsers(errors: Errors, field: string, statuses: readonly Input<IContainerStatus>[] | undefined): void {
  statuses?.forEach(({ user }, i) => {
    if (!user?.linux) return;
    const path = STATUS.child(field).index(i).child('user').child('linux');
    const { uid = 0 } = user.linux;
    if (uid < 0 || uid > UID_MAX)
      errors.push(invalid(path.child('uid'), uid, `must be between 0 and ${UID_MAX}, inclusive`));
    checkId(errors, path, 'gid', user.linux.gid);
    checkIds(errors, path, 'supplementalGroups', user.linux.supplementalGroups);
  });
}

const canRestartAll = ({ initContainers = [], containers = [] }: Input<IPodSpec>): boolean =>
  [...initContainers, ...containers].some((container) =>
    container.restartPolicyRules?.some(({ action }) => action === 'RestartAllContainers'),
  );

function checkStatusLists(
  errors: Errors,
  status: Input<IPodStatus>,
  before: Input<IPodStatus>,
  spec: Input<IPodSpec>,
): void {
  const always = restartable(spec.containers);
  const sidecars = restartable(spec.initContainers);
  const restartPolicy = canRestartAll(spec) ? 'Always' : spec.restartPolicy;
  checkTransitions(
    errors,
    'containerStatuses',
    status.containerStatuses,
    before.containerStatuses,
    restartPolicy,
    always,
  );
  const [init, initBefore] = [status.initContainerStatuses, before.initContainerStatuses];
  checkTransitions(errors, 'initContainerStatuses', init, initBefore, restartPolicy, sidecars);
  const [debug, debugBefore] = [status.ephemeralContainerStatuses, before.ephemeralContainerStatuses];
  checkTransitions(errors, 'ephemeralContainerStatuses', debug, debugBefore, 'Never', []);
}

/** Validates an update through /status. */
export function validatePodStatusUpdate(next: PodInput, previous: PodInput): FieldError[] {
  const errors: Errors = [];
  const { annotations } = next.metadata;
  checkPodAnnotationUpdate(errors, METADATA.child('annotations'), annotations, previous.metadata.annotations);
  const status = next.status ?? {};
  const before = previous.status ?? {};
  if (status === before || deepEqual(status, before)) return errors;
  if (status.conditions) checkConditions(errors, status.conditions);
  if ((status.observedGeneration ?? 0) < 0)
    errors.push(invalid(STATUS.child('observedGeneration'), status.observedGeneration, NO_GENERATION));
  const nominated = status.nominatedNodeName;
  if (nominated && nominated !== before.nominatedNodeName) {
    pushInvalid(errors, STATUS.child('nominatedNodeName'), nominated, dns1123Subdomain(nominated));
  }
  if (status.qosClass !== before.qosClass)
    errors.push(invalid(STATUS.child('qosClass'), status.qosClass ?? '', IMMUTABLE));
  checkStatusLists(errors, status, before, previous.spec);
  checkClaimStatuses(errors, status, previous.spec);
  if (status.podIPs) checkAddresses(errors, STATUS.child('podIPs'), status.podIPs);
  if (status.hostIPs?.length) {
    const first = status.hostIPs[0]!.ip;
    const at = STATUS.child('hostIPs');
    if (status.hostIP !== first) errors.push(invalid(at.index(0).child('ip'), first, 'must be equal to `hostIP`'));
    checkAddresses(errors, at, status.hostIPs);
  }
  checkUsers(errors, 'containerStatuses', status.containerStatuses);
  checkUsers(errors, 'initContainerStatuses', status.initContainerStatuses);
  checkUsers(errors, 'ephemeralContainerStatuses', status.ephemeralContainerStatuses);
  return errors;
}
