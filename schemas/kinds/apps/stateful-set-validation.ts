/** Validation of StatefulSets. */
import type { IStatefulSet, IStatefulSetSpec, IStatefulSetUpdateStrategy } from '../../api/apps-v1.js';
import type { IPodTemplateSpec } from '../../api/core-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { IMMUTABLE, invalid, notSupported, required } from '../../meta/field-errors.js';
import { asGoStruct, type GoStruct } from '../../meta/go-struct.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Label } from '../../meta/names.js';
import type { DefaultedObject, Input } from '../input.js';
import { checkClaimSpec } from '../pod/claim-spec.js';
import { amountOf, checkIntOrPercent, checkAtMost100Percent } from '../int-or-percent.js';
import { checkLabel, checkNotNegative, type Errors } from '../pod/pod-field-rules.js';
import { SPEC } from '../pod/pod-path.js';
import { checkLongRunning, checkPodTemplate } from '../pod/pod-validation.js';
import { withObjectErrorsFirst } from '../update-order.js';
import { checkSelector, TEMPLATE } from '../pod/workload-template.js';

type StatefulSetInput = DefaultedObject<IStatefulSet>;

const RULES = { namespaced: true, nameRule: dns1123Label };
const STRATEGY = SPEC.child('updateStrategy');
export const CLAIMS = SPEC.child('volumeClaimTemplates');
const ROLLING_UPDATE: GoStruct = { Partition: 0, MaxUnavailable: null };
const STRATEGY_TYPE: GoStruct = { Type: '', RollingUpdate: [ROLLING_UPDATE] };
const RETENTION = SPEC.child('persistentVolumeClaimRetentionPolicy');

function checkStrategy(errors: Errors, strategy: Input<IStatefulSetUpdateStrategy>): void {
  const { type, rollingUpdate } = strategy;
  const at = STRATEGY.child('rollingUpdate');
  if (!type) errors.push(required(STRATEGY));
  else if (type === 'OnDelete') {
    const reason = "only allowed for updateStrategy 'RollingUpdate'";
    if (rollingUpdate) errors.push(invalid(at, asGoStruct(rollingUpdate, ROLLING_UPDATE), reason));
  } else if (type !== 'RollingUpdate') {
    errors.push(invalid(STRATEGY, asGoStruct(strategy, STRATEGY_TYPE), "must be 'RollingUpdate' or 'OnDelete'"));
  } else if (rollingUpdate) {
    const { partition, maxUnavailable } = rollingUpdate;
    checkNotNegative(errors, at, 'partition', partition);
    if (maxUnavailable === undefined) return;
    const unavailable = at.child('maxUnavailable');
    checkIntOrPercent(errors, unavailable, maxUnavailable);
    if (amountOf(maxUnavailable) === 0) errors.push(invalid(unavailable, maxUnavailable, 'cannot be 0'));
    checkAtMost100Percent(errors, unavailable, maxUnavailable);
  }
}

function checkPolicies(errors: Errors, spec: Input<IStatefulSetSpec>): void {
  const { podManagementPolicy: policy, persistentVolumeClaimRetentionPolicy: retention = {} } = spec;
  const at = SPEC.child('podManagementPolicy');
  if (!policy) errors.push(required(at));
  else if (policy !== 'OrderedReady' && policy !== 'Parallel') {
    errors.push(invalid(at, policy, "must be 'OrderedReady' or 'Parallel'"));
  }
  checkStrategy(errors, spec.updateStrategy ?? {});
  for (const field of ['whenDeleted', 'whenScaled'] as const) {
    if (retention[field] === 'Retain' || retention[field] === 'Delete') continue;
    errors.push(notSupported(RETENTION.child(field), retention[field] ?? '', ['Retain', 'Delete']));
  }
}

/**
 * Returns the template as the pods will get it: with the claims as volumes, and without hostname and subdomain, which
 * the controller sets.
 */
function withClaims({ template, volumeClaimTemplates = [] }: Input<IStatefulSetSpec>): Input<IPodTemplateSpec> {
  const { subdomain: _subdomain, hostname: _hostname, ...podSpec } = template?.spec ?? {};
  if (volumeClaimTemplates.length === 0) return { ...template, spec: podSpec };
  const names = [...new Set<string>(volumeClaimTemplates.map(({ metadata }) => metadata?.name ?? ''))];
  const claimed = names.map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  const others = (podSpec.volumes ?? []).filter(({ name = '' }) => !names.includes(name));
  return { ...template, spec: { ...podSpec, volumes: [...claimed, ...others] } };
}

/** Defaults must have been applied. */
export function validateStatefulSet(object: StatefulSetInput): FieldError[] {
  const errors = validateObjectMeta(object.metadata, RULES);
  const { spec } = object;
  checkPolicies(errors, spec);
  spec.volumeClaimTemplates?.forEach((claim, i) => {
    checkClaimSpec(errors, CLAIMS.index(i).child('spec'), claim.spec ?? {});
  });
  checkNotNegative(errors, SPEC, 'replicas', spec.replicas);
  checkNotNegative(errors, SPEC, 'minReadySeconds', spec.minReadySeconds);
  checkNotNegative(errors, SPEC, 'ordinals.start', spec.ordinals?.start);
  if (spec.serviceName) checkLabel(errors, SPEC, 'serviceName', spec.serviceName);
  if (checkSelector(errors, spec, { workload: 'statefulset', unusable: '' })) {
    checkPodTemplate(errors, TEMPLATE, withClaims(spec));
  }
  checkLongRunning(errors, TEMPLATE, spec.template ?? {}, 'StatefulSet');
  return errors;
}

const IMMUTABLE_FIELDS = ['selector', 'volumeClaimTemplates', 'serviceName', 'podManagementPolicy'] as const;

const validateChange = ({ spec }: StatefulSetInput, previous: StatefulSetInput): FieldError[] =>
  IMMUTABLE_FIELDS.filter((field) => !deepEqual(spec[field] ?? '', previous.spec[field] ?? '')).map((field) =>
    invalid(SPEC.child(field), spec[field], IMMUTABLE),
  );

export const validateStatefulSetUpdate = withObjectErrorsFirst(validateStatefulSet, validateChange);
