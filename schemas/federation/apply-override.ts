/** Applies a Placement's override to an object. */
import type { KindDefinition } from '../kinds/kind.js';
import type { KubeObject } from '../meta/object.js';
import { applyPatch } from '../patch/apply-patch.js';
import { type Override, resolveKind } from './placement.js';

export const targetsObject = (
  { target }: Override,
  kinds: readonly KindDefinition[],
  { type, name }: { readonly type: string; readonly name: string },
): boolean => (target.name ?? name) === name && resolveKind(kinds, target)?.type === type;

/** Does not modify `object`. Throws a StatusError if the patch does not apply. */
export const applyOverride = <T extends object>(kind: KindDefinition, object: T, { patch }: Override): T =>
  applyPatch(kind, kind.custom ? 'merge' : 'strategic', object as unknown as KubeObject, patch) as unknown as T;
