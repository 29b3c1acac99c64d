import { newObject } from '../../../../../actors/resources/creation.js';
import { InvalidError } from '../../../../../schemas/errors.js';
import { apiVersionOf } from '../../../../../schemas/meta/group-version.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';
import { normalizeObject } from '../../../../../schemas/openapi/structural.js';
import { anyFields } from '../../../../harness/fixtures/any-fields.js';
import { minimalObjects } from '../../../../harness/fixtures/minimal-objects.js';
import { type Mechanism, oneOf, picksFor } from '../mechanism.js';
import { builtInKinds, canonicalJson } from './built-in-objects.js';

type Json = Record<string, unknown>;

/**
 * Excluded kinds: a few of their errors still differ in wording or in how values are shown, or their objects depend on
 * the user and the time.
 */
const OTHERS = [
  'CertificateSigningRequest',
  'DeviceClass',
  'FlowSchema',
  'HorizontalPodAutoscaler',
  'Ingress',
  'MutatingWebhookConfiguration',
  'Node',
  'PersistentVolume',
  'ResourceClaim',
  'ResourceClaimTemplate',
  'ResourceSlice',
  'RuntimeClass',
  'Service',
  'ValidatingWebhookConfiguration',
];
const kinds = builtInKinds.filter(({ kind }) => !OTHERS.includes(kind) && !kind.includes('AdmissionPolicy'));

const isObject = (value: unknown): value is Json =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function merged(a: Json, b: Json): Json {
  const both = Object.entries(b).map(([name, value]) => {
    const before = a[name];
    return [name, isObject(before) && isObject(value) ? merged(before, value) : value];
  });
  return { ...a, ...Object.fromEntries(both) };
}

const WITH_PODS = [
  'CronJob',
  'DaemonSet',
  'Deployment',
  'Job',
  'Pod',
  'PodTemplate',
  'ReplicaSet',
  'ReplicationController',
  'StatefulSet',
];

const isEmpty = (name: string, value: unknown) =>
  (Array.isArray(value) || name === 'limits' || name === 'requests') && Object.keys(value as object).length === 0;

function comparableField(name: string, value: any): unknown {
  if (name === 'qosClass' || isEmpty(name, value)) return undefined;
  return value?.successPolicy && value.completions === undefined ? { ...value, completions: 3 } : value;
}

/**
 * Troupe treats an empty list or map as absent, and a pod cannot set its own QoS class. Kubernetes panics on a success
 * policy without completions.
 */
const comparable = (object: Json): Json => JSON.parse(JSON.stringify(object, comparableField));

/** The stored form of a new object of every kind, or all of its validation errors. */
export const createdObjects: Mechanism<KubeObject> = {
  name: 'created-objects',
  cases: 10_000,
  /** Most objects are valid except for a few fields. */
  ask(number) {
    const pick = picksFor(number, this.name);
    const kind = oneOf(pick, kinds);
    const good: Json = minimalObjects[kind.type] ?? {};
    const fields = anyFields(kind.schema, pick, 0, true);
    const few = Object.fromEntries(Object.entries(fields).filter(() => pick(2) === 0));
    const metadata = { name: 'x', ...(good['metadata'] as Json), ...(kind.namespaced ? { namespace: 'default' } : {}) };
    const head = { apiVersion: apiVersionOf(kind), kind: kind.kind, metadata };
    const object = { ...(pick(3) === 0 ? fields : merged(good, few)), ...head };
    return (WITH_PODS.includes(kind.kind) ? comparable(object) : object) as never;
  },
  answer(object) {
    const kind = kinds.find((one) => one.kind === object.kind && apiVersionOf(one) === object.apiVersion)!;
    const { object: decoded, error } = normalizeObject(object, kind.schema, 'Ignore');
    if (error !== undefined) return 'refused';
    try {
      return canonicalJson(newObject(structuredClone(decoded) as never, kind, { nowMs: 0, uuid: () => 'u' }).object);
    } catch (refusal) {
      if (!(refusal instanceof InvalidError)) throw refusal;
      const causes = refusal.toStatus().details?.causes ?? [];
      return causes
        .map(({ field, message }) => `${field}: ${message}`)
        .sort()
        .join('\n');
    }
  },
};
