/** A view of a workload kind. It holds complete objects, because the controller needs their templates. */
import type { ViewSpec } from '../../../runtime/views/view.js';
import { controllerOf, type KubeObject } from '../../../schemas/meta/object.js';

/**
 * Indexes: `owner` by the controlling owner's UID, `orphans` (objects without a controller) by namespace, and
 * `namespace`.
 */
export function workloadsView<O extends KubeObject>(type: string, kind: O['kind']): ViewSpec<O> {
  const isOfKind = (object: KubeObject): object is O => object.kind === kind;
  return {
    type,
    project: (object) => (isOfKind(object) ? object : undefined),
    indexes: {
      owner: (object) => {
        const controller = controllerOf(object);
        return controller ? [controller.uid] : [];
      },
      orphans: (object) => (controllerOf(object) ? [] : [object.metadata.namespace ?? '']),
      namespace: ({ metadata }) => [metadata.namespace ?? ''],
    },
  };
}
