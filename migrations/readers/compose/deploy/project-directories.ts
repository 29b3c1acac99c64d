/** Workloads of releases before 0.3.0 may have no record of the directory from which they were deployed. */
import { serviceOf } from '../../../../compose/deploy/stack-objects.js';
import { directoryOf } from '../../../../compose/deploy/stamp-workloads.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';

/**
 * Returns the directory of each of a stack's workloads. Those without a record count as deployed from `directory` if
 * one of them is among the project's `services`, which suggests the same project.
 */
export function readProjectDirectories(
  workloads: readonly KubeObject[],
  directory: string,
  services: ReadonlySet<string>,
): ReadonlyMap<KubeObject, string | undefined> {
  const isSameProject = workloads.some((one) => !directoryOf(one) && services.has(serviceOf(one)!));
  return new Map(workloads.map((one) => [one, directoryOf(one) ?? (isSameProject ? directory : undefined)]));
}
