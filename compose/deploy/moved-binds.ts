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

interface ChangedBind {
  readonly workload: string;
  /** The source that the rollback mounts. */
  readonly earlier: string;
  readonly current: string;
}

function findChangedBinds(restored: Manifest, live: KubeObject): ChangedBind[] {
  const sources = bindsOf(live);
  return [...bindsOf(restored)].flatMap(([target, earlier]) => {
    const current = sources.get(target) ?? earlier;
    return current === earlier ? [] : { workload: restored.metadata.name, earlier, current };
  });
}

/** Throws StackError if an earlier source is gone. Returns a warning for each one that cannot be checked from here. */
export function checkEarlierBinds(
  stack: string,
  { restored }: Pick<RollbackPlan, 'restored'>,
  exists: Exists = existsHere,
): string[] {
  const binds = restored.flatMap(({ object, live }) =>
    live && isWorkload(object) ? findChangedBinds(object, live) : [],
  );
  // This machine is taken for the node if it has the current source.
  const existsOnNode = ({ earlier, current }: ChangedBind) => (exists(current) === true ? exists(earlier) : undefined);
  const losses = binds
    .filter((bind) => existsOnNode(bind) === false)
    .map(({ workload, earlier }) => `${workload} would mount ${earlier}, which no longer exists: ${FIX}`);
  if (losses.length > 0) throw new StackError(`cannot roll back stack ${stack} and keep its data`, losses);
  return binds.filter((bind) => existsOnNode(bind) === undefined).map(describeUnchecked);
}

const describeUnchecked = ({ workload, earlier, current }: ChangedBind): string =>
  `${workload} would mount ${earlier} instead of ${current}. Check that the node still has it, or it starts empty`;
