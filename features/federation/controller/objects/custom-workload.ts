/** Where the status of a custom workload has its replica counts. Pure. */
import { scalePathsOf, valueAtPath } from '../../../../schemas/kinds/custom-scale.js';
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';

const known = new WeakMap<KindDefinition, readonly string[]>();

/**
 * The paths of the total, updated, ready and available replicas, or undefined if the kind is not a custom workload.
 * The scale subresource names the first. The others have a Deployment's names, and are replaced by the nearest count
 * if the schema lacks them.
 */
export function countPathsOf(kind: KindDefinition): readonly string[] | undefined {
  const { podTemplatePath, statusReplicasPath: total = '' } = scalePathsOf(kind) ?? {};
  if (!podTemplatePath || known.has(kind)) return known.get(kind);
  const fields = valueAtPath(kind.custom!.openApi, '.properties.status.properties');
  const firstOf = (...names: readonly string[]) =>
    names.map((name) => valueAtPath(fields, name) && `.status.${name}`).find((path) => typeof path === 'string') ??
    total;
  const [ready, available] = ['readyReplicas', 'availableReplicas'];
  known.set(kind, [total, firstOf('updatedReplicas'), firstOf(ready, available), firstOf(available, ready)]);
  return known.get(kind);
}
