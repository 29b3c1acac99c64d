/**
 * The resize subresource, which changes the cpu and memory of containers or of the whole pod in place (KEP-1287,
 * KEP-5419).
 */
import type { IContainer, IPodSpec, IResourceRequirements } from '../../api/core-v1.js';
import { cloneJson } from '../../meta/clone.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { forbidden, invalid } from '../../meta/field-errors.js';
import type { Input, PodInput } from '../input.js';
import type { TargetRules } from '../kind.js';
import { MIRROR } from './pod-annotations.js';
import { defaultPod } from './pod-defaults.js';
import type { Errors } from './pod-field-rules.js';
import { type Path, SPEC } from './pod-path.js';
import { qosClassOf } from './pod-qos.js';
import { completePodLevelResources } from './pod-resource-defaults.js';
import { validatePod } from './pod-validation.js';

/**
 * Returns the previous containers with the new resources. If containers were added, removed or renamed, returns the new
 * list for validation to reject.
 */
function withNewResources(
  next: readonly Input<IContainer>[] | undefined,
  previous: readonly Input<IContainer>[] | undefined,
): readonly Input<IContainer>[] | undefined {
  if (!next?.length || !previous || next.length !== previous.length) return next;
  if (next.some(({ name }, i) => name !== previous[i]!.name)) return next;
  return previous.map((old, i) => {
    const { resources, resizePolicy } = next[i]!;
    return { ...old, resources, resizePolicy };
  });
}

function isRemoved(next: object = {}, previous: object = {}): boolean {
  return Object.keys(previous).some((name) => !(name in next));
}

/** `of` is a prefix for the error message, such as `pod-level `. */
function checkRemoved(
  errors: Errors,
  path: Path,
  of: string,
  next: Input<IResourceRequirements> = {},
  previous: Input<IResourceRequirements> = {},
): void {
  for (const list of ['requests', 'limits'] as const)
    if (isRemoved(next[list], previous[list]))
      errors.push(forbidden(path.child(list), `${of}resource ${list} cannot be removed`));
}

/** Returns the resources other than cpu and memory. */
function otherResources(list: Record<string, unknown> | undefined): object {
  const { cpu: _cpu, memory: _memory, ...rest } = list ?? {};
  return rest;
}

const areOthersAlike = (after: Input<IResourceRequirements> = {}, before: Input<IResourceRequirements> = {}): boolean =>
  deepEqual(otherResources(after.limits), otherResources(before.limits)) &&
  deepEqual(otherResources(after.requests), otherResources(before.requests)) &&
  deepEqual(after.claims, before.claims);

function changesOnlyCpuAndMemory(next: Input<IContainer>, previous: Input<IContainer>): boolean {
  const { resources: after, ...nextRest } = next;
  const { resources: before, ...previousRest } = previous;
  return deepEqual(nextRest, previousRest) && areOthersAlike(after, before);
}

function findResizeBlocker(previous: PodInput): string | undefined {
  if (previous.metadata.annotations?.[MIRROR] !== undefined) return 'static pods cannot be resized';
  return previous.spec.os?.name === 'windows' ? 'windows pods cannot be resized' : undefined;
}

/** Validates changes to pod-level resources. */
function checkPodLevelResources(
  errors: Errors,
  next: Input<IResourceRequirements> | undefined,
  previous: Input<IResourceRequirements> | undefined,
): void {
  const path = SPEC.child('resources');
  checkRemoved(errors, path, 'pod-level ', next, previous);
  if (!areOthersAlike(next, previous))
    errors.push(forbidden(SPEC, 'only cpu and memory resources are mutable at pod-level'));
}

function checkInitContainer(errors: Errors, path: Path, next: Input<IContainer>, previous: Input<IContainer>): void {
  checkRemoved(errors, path.child('resources'), '', next.resources, previous.resources);
  if (!changesOnlyCpuAndMemory(next, previous))
    errors.push(forbidden(path, 'only cpu and memory resources for init or sidecar containers are mutable'));
  const restarts = next.resizePolicy?.some((policy) => policy.restartPolicy === 'RestartContainer');
  if (restarts && previous.restartPolicy !== 'Always' && !deepEqual(next, previous)) {
    const reason = 'non-sidecar init containers with a resize policy of RestartContainer cannot be resized';
    errors.push(forbidden(path, reason));
  }
}

/** Whether the containers have the same names and order as before. */
function areInPlace(
  errors: Errors,
  list: 'containers' | 'initContainers',
  next: Input<IPodSpec>,
  previous: Input<IPodSpec>,
): boolean {
  const after = next[list] ?? [];
  const before = previous[list] ?? [];
  const path = SPEC.child(list);
  if (after.length !== before.length) {
    errors.push(forbidden(path, `${list} may not be added or removed on resize`));
    return false;
  }
  const moved = before.flatMap(({ name }, i) => (after[i]!.name === name ? [] : [i]));
  for (const i of moved)
    errors.push(forbidden(path.index(i).child('name'), `${list} may not be renamed or reordered on resize`));
  return moved.length === 0;
}

function checkAll(errors: Errors, next: Input<IPodSpec>, previous: Input<IPodSpec>): void {
  const lists = ['containers', 'initContainers'] as const;
  if (lists.filter((list) => !areInPlace(errors, list, next, previous)).length > 0) return;
  previous.initContainers?.forEach((old, i) => {
    checkInitContainer(errors, SPEC.child('initContainers').index(i), next.initContainers![i]!, old);
  });
  previous.containers?.forEach((old, i) => {
    const now = next.containers![i]!;
    checkRemoved(errors, SPEC.child('containers').index(i).child('resources'), '', now.resources, old.resources);
    if (!changesOnlyCpuAndMemory(now, old)) errors.push(forbidden(SPEC, 'only cpu and memory resources are mutable'));
  });
}

export const resizeRules: TargetRules<PodInput> = {
  prepare(next, previous) {
    const containers = withNewResources(next.spec.containers, previous.spec.containers);
    const initContainers = withNewResources(next.spec.initContainers, previous.spec.initContainers);
    const { resources: _, ...spec } = previous.spec;
    const { resources = previous.spec.resources } = next.spec;
    next.spec = {
      ...spec,
      containers,
      ...(initContainers ? { initContainers } : {}),
      ...(resources ? { resources } : {}),
    };
    if (resources) {
      next.spec = cloneJson(next.spec); // It shares parts with the stored pod.
      defaultPod(next);
      next.spec.resources = completePodLevelResources(next.spec);
    }
    next.status = previous.status;
    next.metadata.ownerReferences = previous.metadata.ownerReferences;
    next.metadata.finalizers = previous.metadata.finalizers;
  },

  validate(next, previous) {
    const never = findResizeBlocker(previous);
    if (never) return [forbidden('', never)];
    const errors: Errors = validatePod(next);
    const qosClass = previous.status?.qosClass ?? qosClassOf(previous);
    if (qosClassOf(next) !== qosClass) {
      errors.push(invalid(SPEC, qosClass, 'Pod QOS Class may not change as a result of resizing'));
    }
    checkPodLevelResources(errors, next.spec.resources, previous.spec.resources);
    checkAll(errors, next.spec, previous.spec);
    return errors;
  },
};
