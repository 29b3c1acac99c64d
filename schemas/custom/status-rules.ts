/**
 * With a status subresource, a custom resource's status is written only through it, and it changes nothing else.
 * Without one, status is an ordinary field.
 */
import type { KindDefinition } from '../kinds/kind.js';
import { deepEqual } from '../meta/deep-equal.js';
import type { KubeObject } from '../meta/object.js';
import { setOwn } from '../patch/json-value.js';

interface Preparations {
  readonly forCreate: NonNullable<KindDefinition['prepareForCreate']>;
  readonly forUpdate: (next: KubeObject, previous: KubeObject) => void;
  readonly forStatusUpdate: (next: KubeObject, previous: KubeObject) => void;
}

export function preparationsOf(hasStatus: boolean): Preparations {
  return hasStatus ? withSubresource : withoutSubresource;
}

function setStatus(object: KubeObject, status: unknown): void {
  if (status !== undefined) Object.assign(object, { status });
  else if ('status' in object) delete object['status'];
}

/** Resets everything except the status to its previous value. */
function forStatusUpdate(next: KubeObject, previous: KubeObject): void {
  const status: unknown = next['status'];
  for (const name of Object.keys(next)) if (!Object.hasOwn(previous, name)) delete next[name];
  for (const name of Object.keys(previous)) setOwn(next, name, previous[name]);
  next.metadata = { ...previous.metadata };
  setStatus(next, status);
}

const withSubresource: Preparations = {
  forCreate: (object) => setStatus(object, undefined),
  forUpdate: (next, previous) => setStatus(next, previous['status']),
  forStatusUpdate,
};

const withoutSubresource: Preparations = {
  forCreate() {},
  forUpdate(next, previous) {
    if (deepEqual(next['status'], previous['status'])) return;
    next.metadata.generation = (previous.metadata.generation ?? 0) + 1; // The generic rule ignores changes to status.
  },
  forStatusUpdate,
};
