/** Keeps a rollback from starting a service on a new, empty directory, as it would after the project has moved. */
import type { KubeObject, Pod, PodSpec } from '../../schemas/meta/object.js';
import type { Manifest } from '../convert/conversion.js';
import { inspectOnNode } from './inspect-on-node.js';
import { nodeOf } from './other-projects.js';
import { NODES_MAX, preferring } from './pull-first.js';
import type { RollbackRun } from './roll-back-stack.js';
import type { RestoredObject, RollbackPlan } from './rollback-plan.js';
import { StackError } from './stack-error.js';
import { isWorkload, selectorOf, serviceOf } from './stack-objects.js';
import { templateOf } from './stamp-workloads.js';

type BindRun = Pick<RollbackRun, 'api' | 'stack' | 'reporter' | 'timeoutMs' | 'isDistributed'>;

interface Bind {
  readonly path: string;
  readonly readOnly: boolean;
}

interface EarlierBind extends Bind {
  readonly workload: Manifest;
  /** The current version does not mount this path of this node. */
  readonly isChanged: boolean;
}

interface Obstacle {
  readonly isMissing: boolean;
  readonly cause: string;
}

/** A node creates no path of these types, but reports a missing path like one of another type. */
const HOST_PATH_TYPES = ['Directory', 'File', 'Socket', 'CharDevice', 'BlockDevice'] as const;
const REDEPLOY = 'deploy the earlier Compose file instead';

function bindsOf(workload: Manifest | KubeObject): Bind[] {
  const { volumes = [], containers = [] } = templateOf(workload).spec ?? {};
  return (containers[0]?.volumeMounts ?? []).flatMap(({ name, readOnly = false }) => {
    const path = volumes.find((volume) => volume.name === name)?.hostPath?.path;
    return path === undefined ? [] : { path, readOnly };
  });
}

/** Includes unchanged binds with data, because a running container keeps a directory that has been renamed. */
function findEarlierBinds({ object: workload, live, wasFinished }: RestoredObject, run: BindRun): EarlierBind[] {
  if (wasFinished || !isWorkload(workload)) return [];
  const current = live && nodeOf(live) === nodeOf(workload) ? bindsOf(live) : [];
  const isPinned = nodeOf(workload) !== undefined && !run.isDistributed;
  return bindsOf(workload)
    .map((bind) => ({ ...bind, workload, isChanged: !current.some(({ path }) => path === bind.path) }))
    .filter(({ isChanged, readOnly }) => isChanged || (isPinned && !readOnly));
}

async function checkPath(
  name: string,
  spec: PodSpec,
  path: string,
  { api, timeoutMs }: BindRun,
): Promise<Obstacle | undefined> {
  const deadlineMs = performance.now() + timeoutMs;
  const containers = [{ ...spec.containers[0]!, imagePullPolicy: 'Never' as const }];
  for (const type of HOST_PATH_TYPES) {
    const inspection = { name, spec: { ...spec, containers }, annotations: {}, hostPath: { path, type } };
    const result = await inspectOnNode(api, inspection, deadlineMs);
    // A node looks for the image only after it has prepared the volumes.
    if (Array.isArray(result) || result.isPullFailure) return undefined;
    if (!result.cause.includes(`type check failed: ${path} is not a`)) return { isMissing: false, cause: result.cause };
  }
  return { isMissing: true, cause: 'it no longer exists' };
}

/** This machine's disk proves nothing, because another machine may have the same paths. */
async function checkBind({ workload, path }: EarlierBind, run: BindRun): Promise<Obstacle | undefined> {
  if (run.isDistributed) return { isMissing: false, cause: 'the service runs in sites or members' };
  const [service, spec] = [serviceOf(workload)!, templateOf(workload).spec!];
  const pods = nodeOf(workload) ? [] : ((await run.api.list('Pod', selectorOf(run.stack))).items as Pod[]);
  const nodes = new Set(pods.flatMap((pod) => (serviceOf(pod) === service && pod.spec.nodeName) || []));
  const specs = [...nodes].slice(0, NODES_MAX).map((node) => preferring(spec, node));
  for (const one of specs.length > 0 ? specs : [spec]) {
    const obstacle = await checkPath(service, one, path, run);
    if (obstacle) return obstacle;
  }
  return undefined;
}

/**
 * Has the nodes check the sources, with pods that run nothing. Throws StackError if one is gone, or if one that the
 * rollback changes cannot be checked.
 */
export async function checkEarlierBinds({ restored }: Pick<RollbackPlan, 'restored'>, run: BindRun): Promise<void> {
  const losses: string[] = [];
  for (const bind of restored.flatMap((one) => findEarlierBinds(one, run))) {
    const obstacle = await checkBind(bind, run);
    if (!obstacle) continue;
    const mount = `service ${serviceOf(bind.workload)} would mount ${bind.path}`;
    const unchecked = `${mount}, which cannot be checked on its node (${obstacle.cause})`;
    if (obstacle.isMissing) losses.push(`${mount}, but ${obstacle.cause} on its node: move it back, or ${REDEPLOY}`);
    else if (bind.isChanged) losses.push(`${unchecked}: correct that, or ${REDEPLOY}`);
    else run.reporter.warn(`${unchecked}. If it has moved, the service starts empty`);
  }
  if (losses.length > 0) throw new StackError(`cannot roll back stack ${run.stack} and keep its data`, losses);
}
