/**
 * Bounds an object before it is validated, and thereby the work of everything that handles it later. An update is
 * refused only if it makes the object grow. The checks throw RequestEntityTooLargeError.
 */
import { RequestEntityTooLargeError } from '../../schemas/errors.js';
import { noSize, sizeOf, type ValueSize } from '../../schemas/json/value-size.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { api } from '../../schemas/limits.js';
import type { KubeObject, PodSpec } from '../../schemas/meta/object.js';

const OBJECT_MAX = { values: api.objectValuesMax, longItems: api.longItemsMax };
const POD_MAX = { values: api.podValuesMax, longItems: api.podLongItemsMax };
/** Several managers can own the same fields. */
const MANAGERS_MAX = { values: api.requestValuesMax, longItems: 3 * api.longItemsMax };
/** Shorter managedFields cannot exceed a limit, because an item takes at least eight characters. */
const SHORT_MANAGERS_LENGTH = 8 * MANAGERS_MAX.longItems;
/** Bindings and deletions add a few values unchecked. An object further above a limit is older than it. */
const OLDER_FACTOR = 1.01;

export function checkObjectSize(next: KubeObject, previous: KubeObject | undefined, definition: KindDefinition): void {
  if (!definition.namespaced) return; // No team writes these, and real CRDs can exceed the limits.
  const pod = definition.custom ? undefined : podSpecOf(next);
  if (pod) {
    const old = previous && podSpecOf(previous);
    checkGrowth('the pod', 'containers', countContainers(pod), api.podContainersMax, countContainers(old));
    checkGrowth(
      'the pod',
      'pod affinity terms and spread constraints',
      countTerms(pod),
      api.podTopologyTermsMax,
      countTerms(old),
    );
  }
  const before = () => (previous ? measure(previous, definition) : noSize());
  checkSize('the object', measure(next, definition), pod ? POD_MAX : OBJECT_MAX, before);
}

/** `next` is managedFields as a client sent it, or as JSON. */
export function checkManagersSize(next: unknown, previous: string): void {
  if (next === undefined || (typeof next === 'string' && next.length < SHORT_MANAGERS_LENGTH)) return;
  const size = sizeOf(typeof next === 'string' ? JSON.parse(next) : next);
  checkSize('metadata.managedFields', size, MANAGERS_MAX, () => sizeOf(previous && JSON.parse(previous)));
}

function checkSize(
  subject: string,
  size: ValueSize,
  max: Record<'values' | 'longItems', number>,
  measureBefore: () => ValueSize,
): void {
  if (size.values <= max.values && size.longItems <= max.longItems) return;
  const before = measureBefore();
  checkGrowth(subject, 'fields and list items', size.values, max.values, before.values);
  checkGrowth(subject, 'items in long lists and maps', size.longItems, max.longItems, before.longItems);
}

function checkGrowth(subject: string, unit: string, size: number, max: number, before: number): void {
  if (size <= max || size <= before || before > OLDER_FACTOR * max) return;
  throw new RequestEntityTooLargeError(`${subject} would have ${size} ${unit}, but the limit is ${max}`);
}

/** A status with its own subresource is left out, because its writer must always be able to report. */
function measure(object: KubeObject, { subresources }: KindDefinition): ValueSize {
  const size = noSize();
  for (const key in object)
    if (key !== 'status' || !subresources.some(({ name }) => name === key)) sizeOf(object[key], size);
  return size;
}

function podSpecOf({ spec }: KubeObject): Partial<PodSpec> | undefined {
  const pod = (spec?.jobTemplate?.spec ?? spec)?.template?.spec ?? spec;
  return pod?.containers && pod;
}

const countContainers = ({ containers, initContainers }: Partial<PodSpec> = {}): number =>
  (containers?.length ?? 0) + (initContainers?.length ?? 0);

function countTerms({ affinity, topologySpreadConstraints }: Partial<PodSpec> = {}): number {
  const lists = affinity
    ? [affinity.podAffinity, affinity.podAntiAffinity].flatMap((rules) => Object.values(rules ?? {}))
    : [];
  return lists.flat().length + (topologySpreadConstraints?.length ?? 0);
}
