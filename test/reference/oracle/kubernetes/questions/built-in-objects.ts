import { hiddenKinds, storedKinds } from '../../../../../schemas/kind-registry.js';
import { apiVersionOf } from '../../../../../schemas/meta/group-version.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';
import { normalizeObject } from '../../../../../schemas/openapi/structural.js';
import { anyFields } from '../../../../harness/fixtures/any-fields.js';
import { type Mechanism, oneOf, picksFor, sortedJson } from '../mechanism.js';

const OTHER_SCHEMES = ['apiextensions.k8s.io', 'apiregistration.k8s.io'];
/** The kinds whose code is linked into the Go program. */
export const builtInKinds = storedKinds
  .filter((kind) => !hiddenKinds.includes(kind) && !OTHER_SCHEMES.includes(kind.group))
  .sort((a, b) => (a.schema < b.schema ? -1 : 1));

/** Fields that depend on time or randomness, and those that Kubernetes does not store. */
const COMES_LATER = ['creationTimestamp', 'uid', 'timeAdded', 'stopSignal', 'deprecated.daemonset.template.generation'];

/** Removes empty values, because Go always serializes some of them. */
function bare(value: unknown): unknown {
  if (typeof value !== 'object') return value === '0' ? null : value || null;
  if (value === null) return null;
  if (Array.isArray(value)) return value.length === 0 ? null : value.map(bare);
  const kept = Object.entries(value).flatMap(([name, inner]) => {
    const said = bare(inner);
    return said === null || COMES_LATER.includes(name) ? [] : [[name, said]];
  });
  return kept.length === 0 ? null : Object.fromEntries(kept);
}

export const canonicalJson = (object: unknown): string => sortedJson(bare(object));

/** The result of decoding and defaulting objects of every kind. */
export const builtInObjects: Mechanism<KubeObject> = {
  name: 'built-in-objects',
  cases: 10_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const kind = oneOf(pick, builtInKinds);
    const head = { apiVersion: apiVersionOf(kind), kind: kind.kind, metadata: { name: 'x' } };
    const object = { ...anyFields(kind.schema, pick), ...head } as any;
    // Troupe would treat an empty map as absent.
    if (object.status?.allocatable) object.status.allocatable = { cpu: '1' };
    return object;
  },
  answer(object) {
    const kind = builtInKinds.find((one) => one.kind === object.kind && apiVersionOf(one) === object.apiVersion)!;
    const { object: decoded, error } = normalizeObject(object, kind.schema, 'Ignore');
    if (error !== undefined) return 'refused';
    const whole = structuredClone(decoded) as KubeObject;
    kind.applyDefaults(whole);
    return canonicalJson(whole);
  },
};
