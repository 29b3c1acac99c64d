/** Deletion of a CRD: its custom resources are deleted first. */
import { type ErrorSubject, ForbiddenError } from '../errors.js';
import { setCondition } from '../meta/conditions.js';
import type { KubeObject } from '../meta/object.js';

/** The finalizer that keeps a terminating CRD until its custom resources are gone. */
export const customResourceCleanup = 'customresourcecleanup.apiextensions.k8s.io';

const pending = {
  type: 'Terminating',
  status: 'True',
  reason: 'InstanceDeletionPending',
  message: 'CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon',
} as const;

/** Adds the cleanup finalizer and the Terminating condition. `now` is an RFC 3339 timestamp. */
export function markDefinitionTerminating(definition: KubeObject, now: string): KubeObject {
  const { metadata, status } = definition;
  const others = (metadata.finalizers ?? []).filter((name) => name !== customResourceCleanup);
  return {
    ...definition,
    metadata: { ...metadata, finalizers: [...others, customResourceCleanup] },
    status: { ...status, conditions: setCondition(status?.conditions, pending, now) },
  };
}

/** The error for creating a custom resource whose CRD is being deleted. */
export function definitionTerminating(about: ErrorSubject): ForbiddenError {
  return new ForbiddenError(about, 'create not allowed while custom resource definition is terminating');
}
