/** Finds the signs that a deployment would run a project twice, or replace another project of the same name. */
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { ignoring } from '../../client/server-error.js';
import { overlaps, writableStorageOf } from '../../schemas/kinds/pod/writable-storage.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { stackLabels, stackOf } from '../../schemas/stacks/stack-labels.js';
import type { Manifest } from '../convert/conversion.js';
import type { LoadedProject } from '../project.js';
import type { ImageVolumes } from './image-volumes.js';
import type { Plan } from './plan.js';
import { type StackApi, WORKLOAD_KINDS } from './stack-api.js';
import { belongsTo, isSiteCopy, hasCondition, serviceOf } from './stack-objects.js';
import { directoryOf, templateOf } from './stamp-workloads.js';
import { isUnchanged } from './plan-step.js';

type Workload = Manifest | KubeObject;

export interface Doubt {
  readonly text: string;
  /** The cause and the fix, if the deployment is refused without a terminal. Otherwise it gets a warning. */
  readonly refusal?: string | undefined;
}

export interface Naming {
  /** The command line names the stack or its namespace, so a second copy of the project may be intended. */
  readonly isNamed: boolean;
  /** The project's own name, if the argument differs from it and is also the name of a service. */
  readonly usualName: string | undefined;
  /** The name is the argument of `up`, where Compose takes a service. */
  readonly mayBeMistyped?: boolean;
}

export interface Surroundings {
  /** The stack's deployed workloads, and those of other stacks. */
  readonly own: readonly KubeObject[];
  readonly others: readonly KubeObject[];
  readonly localNode: string | undefined;
  readonly images: ImageVolumes;
}

/** Services mount these to reach the machine, not to store data. */
const SYSTEM_PATH = /^\/($|(dev|proc|sys|run|var\/run|etc|usr|lib)(\/|$))/;
const TWO_WRITERS = 'two writers can corrupt data: pass --yes to run both';

const specOf = (workload: Workload) => templateOf(workload).spec!;
const storageOf = (workload: Workload): string[] =>
  writableStorageOf({ metadata: workload.metadata, spec: specOf(workload) }).filter((path) => !SYSTEM_PATH.test(path));
export const nodeOf = (workload: Workload): string | undefined =>
  specOf(workload).affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms[0]
    ?.matchFields?.[0]?.values?.[0];
const mayRun = (workload: KubeObject): boolean =>
  workload['spec'].replicas !== 0 && !hasCondition(workload, 'Complete') && !hasCondition(workload, 'Failed');

/** Returns the workloads of other stacks, as far as the user may list them. */
export async function listOtherStacks(api: StackApi, stack: string): Promise<KubeObject[]> {
  const list = (scope: StackApi) =>
    scope.listAll(WORKLOAD_KINDS, { labelSelector: stackLabels.stack }).catch(ignoring(403));
  const all = (await list(api.in(undefined))) ?? (await list(api)) ?? [];
  return all
    .filter((workload) => !isSiteCopy(workload))
    .filter((workload) => workload.metadata.namespace !== api.namespace || !belongsTo(stack, workload));
}

/** Throws if the argument was probably meant as in `docker compose up SERVICE`. */
export function checkArgument(
  { project, directory }: LoadedProject,
  { usualName }: Naming,
  { own, others }: Surroundings,
): void {
  if (usualName === undefined || own.length > 0) return;
  const deployed = others.find(
    (one) => stackOf(one) === usualName || (directoryOf(one) === directory && serviceOf(one) === project.name),
  );
  if (deployed)
    throw new Error(
      `${project.name} is a service, but the argument names a stack; nothing was changed: pass ${stackOf(deployed)} ` +
        `to update that stack's changed services, or --project-name ${project.name} for a second stack`,
    );
}

/** `up wbe` would start a second copy of the whole project. */
export function findMistypedName(
  { project, directory }: LoadedProject,
  { mayBeMistyped }: Naming,
  { own, others }: Surroundings,
): Doubt[] {
  const first = others.find((one) => directoryOf(one) === directory && stackOf(one) !== project.name);
  if (!mayBeMistyped || own.length > 0 || !first) return [];
  const text = `the file has no service ${project.name}, so this creates stack ${project.name} as a second copy of stack ${stackOf(first)}`;
  return [
    {
      text,
      refusal: `${project.name} may be mistyped: pass --project-name ${project.name} or --yes for a second stack`,
    },
  ];
}

export function findDoubts(loaded: LoadedProject, plan: Plan, naming: Naming, around: Surroundings): Doubt[] {
  const { own, others, images } = around;
  const orphans = own.filter((one) => plan.orphans.includes(serviceOf(one)!) && mayRun(one));
  return plan.services.flatMap(({ name, workload, workloadStep }) => {
    const doubts: Doubt[] = [];
    const before = own.find((one) => serviceOf(one) === name);
    const origin = before && directoryOf(before);
    if (origin && origin !== loaded.directory && !isUnchanged(workloadStep))
      doubts.push({ text: `this replaces service ${name}, which was deployed from ${origin}` });
    for (const path of storageOf(workload).filter((one) => !before || !storageOf(before).includes(one))) {
      const left = before && findLeftDirectory(before, workload, path);
      if (left)
        doubts.push({
          text: `service ${name} starts on the new directory ${path}, without the data of ${left}: move that there first`,
        });
      const both = `service ${name} would write to ${path} at the same time as service`;
      for (const orphan of orphans.filter((one) => overlaps([path], storageOf(one))))
        doubts.push({ text: `${both} ${serviceOf(orphan)}, which --remove-orphans deletes`, refusal: TWO_WRITERS });
      const isIntended =
        naming.isNamed &&
        naming.usualName === undefined &&
        !overlaps(targetsOf(workload, path), images.of(workload) ?? []);
      for (const twin of others.filter((one) => mayRun(one) && isTwin(workload, one, path, around.localNode)))
        doubts.push({
          text: `${both} ${serviceOf(twin)} of stack ${stackOf(twin)} in namespace ${twin.metadata.namespace}: remove that stack first`,
          refusal: isIntended ? undefined : TWO_WRITERS,
        });
    }
    return doubts;
  });
}

/** The host path that the service had at the mount point of `path`, if `path` does not exist. */
function findLeftDirectory(before: KubeObject, workload: Manifest, path: string): string | undefined {
  if (!path.startsWith('/') || identityOf(path) !== 'missing') return undefined;
  const targets = targetsOf(workload, path);
  return storageOf(before).find((old) => targetsOf(before, old).some((target) => targets.includes(target)));
}

/** Whether the same program writes to the same directory. Different programs often share one on purpose. */
function isTwin(workload: Manifest, other: KubeObject, path: string, localNode: string | undefined): boolean {
  const [node, otherNode = node] = [nodeOf(workload), nodeOf(other)];
  const isAlike =
    serviceOf(workload) === serviceOf(other) ||
    specOf(workload).containers[0]!.image === specOf(other).containers[0]!.image;
  if (!isAlike || (node && node !== otherNode)) return false;
  if (!node || node !== localNode || !path.startsWith('/')) return storageOf(other).includes(path);
  const identity = identityOf(path);
  // A container keeps writing to a directory that was renamed, whose old path is then missing.
  const wasMoved = (old: string) =>
    basename(old) === basename(path) && identity !== 'missing' && identityOf(old) === 'missing';
  const isSame = (old: string) => old === path || (identity !== 'missing' && identityOf(old) === identity);
  return identity !== 'file' && storageOf(other).some((old) => old.startsWith('/') && (isSame(old) || wasMoved(old)));
}

/** Equal for two paths of one directory. */
function identityOf(path: string): string {
  try {
    const found = statSync(path);
    return found.isDirectory() ? `${found.dev} ${found.ino}` : 'file';
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? 'missing' : path;
  }
}

function targetsOf(workload: Workload, source: string): string[] {
  const { volumes = [], containers } = specOf(workload);
  const names = volumes.filter(({ hostPath }) => hostPath?.path === source).map(({ name }) => name);
  return (containers[0]!.volumeMounts ?? [])
    .filter(({ name }) => names.includes(name))
    .map(({ mountPath }) => mountPath);
}
