/** Finds an unrelated project that a deployment would take over, only because their directories have the same name. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { findGitRepository, originOf } from '../../client/git-repository.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { stackAnnotations } from '../../schemas/stacks/stack-labels.js';
import { FILE_NAMES } from '../load/discover.js';
import type { LoadedProject } from '../project.js';
import type { Doubt } from './other-projects.js';
import { mountedIds, type Plan } from './plan.js';
import { CLAIM } from './stack-api.js';
import { serviceOf } from './stack-objects.js';
import { directoryOf } from './stamp-workloads.js';

/** `own` are the stack's deployed workloads. Services that share no name and no volume may stay beside each other. */
export function findTakeovers(loaded: LoadedProject, plan: Plan, own: readonly KubeObject[]): Doubt[] {
  if (!loaded.isNamedAfterDirectory) return [];
  const stack = loaded.project.name;
  const claims = plan.services.flatMap(({ workload }) => mountedIds(workload)).filter((id) => id.startsWith(CLAIM));
  const isTaken = (workload: KubeObject): boolean =>
    plan.services.some(({ name }) => name === serviceOf(workload)) ||
    mountedIds(workload).some((id) => claims.includes(id));
  return own
    .filter((workload) => isTaken(workload) && isOfOtherProject(workload, loaded.directory))
    .map((workload) => ({
      text: `this takes over service ${serviceOf(workload)} or its volumes from the project in ${directoryOf(workload)}`,
      refusal: `stack ${stack} belongs to the project in ${directoryOf(workload)}: pass -p with another name for a separate stack, or -p ${stack} if you mean that stack`,
    }));
}

/** False if the project has moved, is on another machine, or is another checkout of this one, as in a CI job. */
function isOfOtherProject(workload: KubeObject, directory: string): boolean {
  const origin = directoryOf(workload);
  if (origin === undefined || origin === directory) return false;
  // Release 0.3.0 did not record the files.
  const files = workload.metadata.annotations?.[stackAnnotations.projectFiles]?.split('\n') ?? FILE_NAMES;
  if (!existsSync(directory) || !files.some((file) => existsSync(path.join(origin, file)))) return false;
  return identifyProject(origin) !== identifyProject(directory);
}

/** Equal for the same directory in all checkouts of a repository. */
function identifyProject(directory: string): string {
  const real = realpathSync(directory);
  const repository = findGitRepository(real);
  if (!repository) return real;
  return `${originOf(repository) ?? repository.gitDirectory} ${path.relative(repository.workingTree, real)}`;
}
