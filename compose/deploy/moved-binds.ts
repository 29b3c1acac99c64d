/** Keeps a rollback from starting a service on a new, empty directory, as it would after the project has moved. */
import { statSync } from 'node:fs';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { Manifest } from '../convert/conversion.js';
import type { RollbackPlan } from './rollback-plan.js';
import { StackError } from './stack-error.js';
import { isWorkload } from './stack-objects.js';
import { templateOf } from './stamp-workloads.js';

/** Undefined if this user cannot tell. */
type Exists = (path: string) => boolean | undefined;

const FIX = 'move it back, or deploy the earlier file from here';

function existsHere(path: string): boolean | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch {
    return undefined;
  }
}

/** Returns the host paths by their paths in the container. */
function bindsOf(workload: Manifest | KubeObject): Map<string, string> {
  const { volumes = [], containers = [] } = templateOf(workload).spec ?? {};
  const binds = new Map<string, string>();
  for (const { name, mountPath } of containers[0]?.volumeMounts ?? []) {
    const source = volumes.find((volume) => volume.name === name)?.hostPath?.path;
    if (source !== undefined) binds.set(mountPath, source);
  }
  return binds;
}

/** This machine is taken for the node if it has the source that has replaced the earlier one. */
function findMovedSources(earlier: Manifest, live: KubeObject, exists: Exists): string[] {
  const current = bindsOf(live);
  return [...bindsOf(earlier)].flatMap(([target, source]) => {
    const successor = current.get(target);
    return successor !== undefined && exists(successor) === true && exists(source) === false ? source : [];
  });
}

/** Throws StackError. */
export function checkEarlierBinds(
  stack: string,
  { restored }: Pick<RollbackPlan, 'restored'>,
  exists: Exists = existsHere,
): void {
  const losses = restored.flatMap(({ object, live }) => {
    const sources = live && isWorkload(object) ? findMovedSources(object, live, exists) : [];
    return sources.map((source) => `${object.metadata.name} would mount ${source}, which no longer exists: ${FIX}`);
  });
  if (losses.length > 0) throw new StackError(`cannot roll back stack ${stack} and keep its data`, losses);
}
