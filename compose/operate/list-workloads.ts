import type { KubeObject } from '../../schemas/meta/object.js';
import { type StackApi, WORKLOAD_KINDS } from '../deploy/stack-api.js';
import { belongsTo, isSiteCopy, selectorOf, serviceOf } from '../deploy/stack-objects.js';
import { directoryOf } from '../deploy/stamp-workloads.js';
import type { LoadedProject } from '../project.js';

/** Returns the workloads of a stack's services. */
export async function listWorkloads(api: StackApi, stack: string): Promise<KubeObject[]> {
  const all = await api.listAll(WORKLOAD_KINDS, selectorOf(stack));
  return all.filter((one) => belongsTo(stack, one) && !isSiteCopy(one) && serviceOf(one) !== undefined);
}

/** Throws if the stack that is named after the local project may be another project's, with a directory of that name. */
export function checkOrigin(workloads: readonly KubeObject[], { project, directory }: LoadedProject): void {
  const other = workloads.map(directoryOf).find((origin) => origin !== undefined && origin !== directory);
  if (other !== undefined)
    throw new Error(
      `stack ${project.name} was deployed from ${other}, so nothing was changed: pass -p ${project.name} if you mean that stack`,
    );
}
