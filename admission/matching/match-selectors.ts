/** Matches writes against the namespace and object selectors of webhooks and admission policies. */
import { NotFoundError } from '../../schemas/errors.js';
import { type Labels, type LabelSelector, matchesSelector } from '../../schemas/meta/label-selector.js';
import { splitKey } from '../../schemas/meta/object.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { type ObjectLookup, andThen } from '../../runtime/writes/object-lookup.js';
import type { AdmissionRequest } from '../../runtime/writes/admission-plugin.js';

export interface Selectors {
  readonly namespaceSelector?: LabelSelector | undefined;
  readonly objectSelector?: LabelSelector | undefined;
}

const isEmpty = ({ matchLabels, matchExpressions }: LabelSelector): boolean =>
  Object.keys(matchLabels ?? {}).length + (matchExpressions?.length ?? 0) === 0;

/** Throws NotFoundError if the namespace's labels are needed and it does not exist. */
export function matchesSelectors(
  { namespaceSelector = {}, objectSelector = {} }: Selectors,
  request: AdmissionRequest,
  known: ObjectLookup,
): boolean | Promise<boolean> {
  const { object, oldObject } = request;
  const hasLabels = (candidate: typeof object) =>
    candidate !== undefined && matchesSelector(objectSelector, candidate.metadata?.labels);
  if (!isEmpty(objectSelector) && !hasLabels(object) && !hasLabels(oldObject)) return false;
  if (isEmpty(namespaceSelector) || isOutsideNamespaces(request)) return true;
  return andThen(namespaceLabels(request, known), (labels) => matchesSelector(namespaceSelector, labels));
}

/** Whether the namespace selector rules out every object in the namespace. False if that is not known at once. */
export function excludesNamespace(
  { namespaceSelector }: Selectors,
  name: string | undefined,
  caches: Pick<ResourceCaches, 'loaded'>,
): boolean {
  const namespace = name === undefined ? undefined : caches.loaded('namespaces')?.get(name);
  return namespace !== undefined && !matchesSelector(namespaceSelector ?? {}, namespace.labels);
}

/** Namespace selectors always match cluster-scoped objects, except for namespaces themselves. */
const isOutsideNamespaces = ({ definition }: AdmissionRequest): boolean =>
  !definition.namespaced && definition.type !== 'namespaces';

/** A write to a namespace is matched against its new labels. */
function namespaceLabels(
  { definition, key, object, operation, subresource }: AdmissionRequest,
  known: ObjectLookup,
): Labels | undefined | Promise<Labels | undefined> {
  const isItself = definition.type === 'namespaces';
  if (isItself && subresource === '' && operation !== 'DELETE') return object?.metadata.labels;
  const name = isItself ? key : (splitKey(key).namespace ?? '');
  return andThen(known.find('namespaces', name), (namespace) => {
    if (!namespace) throw new NotFoundError({ group: '', resource: 'namespaces', name });
    return namespace.labels;
  });
}
