/** Keeps a rollback from starting a service on a new, empty directory, as it would after the project has moved. */
import { existsSync } from 'node:fs';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { Manifest } from '../convert/conversion.js';
import type { RollbackPlan } from './rollback-plan.js';
import { StackError } from './stack-error.js';
import { isWorkload } from './stack-objects.js';
import { templateOf } from './stamp-workloads.js';

const hostPathsOf = (workload: Manifest | KubeObject): string[] =>
  (templateOf(workload).spec?.volumes ?? []).flatMap(({ hostPath }) => hostPath?.path ?? []);

/** This machine is taken for the node if it has a path that only the current version mounts. Throws StackError. */
export function checkEarlierBinds(
  stack: string,
  { restored }: Pick<RollbackPlan, 'restored'>,
  exists: (path: string) => boolean = existsSync,
): void {
  const losses = restored.flatMap(({ object, live }) => {
    if (!live || !isWorkload(object)) return [];
    const [earlier, current] = [hostPathsOf(object), hostPathsOf(live)];
    if (!current.some((path) => !earlier.includes(path) && exists(path))) return [];
    const missing = earlier.filter((path) => !current.includes(path) && !exists(path));
    const fix = 'move it back, or deploy the earlier file from here';
    return missing.map((path) => `${object.metadata.name} would mount ${path}, which no longer exists: ${fix}`);
  });
  if (losses.length > 0) throw new StackError(`cannot roll back stack ${stack} and keep its data`, losses);
}
