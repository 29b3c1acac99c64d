/** LimitRanger: applies the default requests and limits of a namespace's LimitRanges, and enforces their bounds. */
import { ForbiddenError } from '../../schemas/errors.js';
import { limitRange } from '../../schemas/kinds/core/limit-range.js';
import {
  applyDefaultLimits,
  type LimitRange,
  findLimitRangeViolation,
} from '../../schemas/kinds/core/limit-range-admission.js';
import { cloneJson } from '../../schemas/meta/clone.js';
import type { KubeObject, Pod } from '../../schemas/meta/object.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { ObjectLookup, andThen } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin, WriteKind } from '../../runtime/writes/admission-plugin.js';
import { watchPresence, hasNone } from '../derived-value.js';
import { completePod } from './completed-pod.js';

/** A pod's resources change only through `resize`. */
function isLimited({ definition, operation, subresource }: WriteKind): boolean {
  if (definition.type === 'pods')
    return operation === 'CREATE' ? subresource === '' : operation === 'UPDATE' && subresource === 'resize';
  const isWritten = operation === 'CREATE' || operation === 'UPDATE';
  return definition.type === 'persistentvolumeclaims' && isWritten && subresource === '';
}

export function limitRanger(caches: ResourceCaches): AdmissionPlugin {
  const known = new ObjectLookup(caches);
  const presence = watchPresence(caches, limitRange.type);
  const rangesOf = ({ metadata }: KubeObject) => known.all<LimitRange>(limitRange.type, metadata.namespace);
  return {
    name: 'LimitRanger',
    handles: (write) => isLimited(write) && (presence.current ?? true),
    onChange: (listener) => presence.onChange(listener),
    ignoresUpdate: ({ namespace }) => hasNone(caches, limitRange.type, namespace),
    canSkip: ({ object }) => hasNone(caches, limitRange.type, object?.metadata.namespace),
    change({ definition, operation, object, oldObject }) {
      if (!object || definition.type !== 'pods' || oldObject?.metadata.deletionTimestamp) return undefined;
      return andThen(rangesOf(object), (ranges) => withLimits(object, ranges, operation === 'CREATE'));
    },
    async check({ definition, object, oldObject }) {
      if (!object || oldObject?.metadata.deletionTimestamp) return;
      for (const range of await rangesOf(object)) {
        const problem = findLimitRangeViolation(definition.type, object, range);
        if (problem === undefined) continue;
        throw new ForbiddenError({ group: '', resource: definition.plural, name: object.metadata.name }, problem);
      }
    },
  };
}

/** Works on a copy unless `isOurs`, because the object of an update is shared. */
function withLimits(object: KubeObject, ranges: readonly LimitRange[], isOurs: boolean): KubeObject {
  if (ranges.length === 0) return object;
  let isChanged = false;
  const next = completePod(isOurs ? object : cloneJson(object), (pod: Pod) => {
    for (const range of ranges) isChanged = applyDefaultLimits(pod, range) || isChanged;
  });
  return isChanged ? next : object;
}
