/**
 * After `kubectl rollout undo`, a Deployment's controller reports the new generation as observed, but keeps the failed
 * version's ProgressDeadlineExceeded until a pod has changed. The hub would take that for a failure of the restored
 * version, so the agent withholds the condition until the new version has had its own deadline.
 */
import { conditionOf } from '../../../schemas/meta/conditions.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { Condition, KubeObject } from '../../../schemas/meta/object.js';

export interface InheritedTimeout {
  readonly condition: Condition;
  readonly untilMs: number;
}

function timeoutOf({ apiVersion, kind, status }: KubeObject): Condition | undefined {
  if (apiVersion !== 'apps/v1' || kind !== 'Deployment') return undefined;
  const condition = conditionOf<Condition>(status?.conditions, 'Progressing');
  return condition?.reason === 'ProgressDeadlineExceeded' ? condition : undefined;
}

/** `after` is the response to a write. Returns undefined unless the write has replaced a template that timed out. */
export function inheritedTimeoutOf(before: KubeObject, after: KubeObject, nowMs: number): InheritedTimeout | undefined {
  const condition = timeoutOf(after);
  if (!condition || deepEqual(before.spec.template, after.spec.template)) return undefined;
  return { condition, untilMs: nowMs + after.spec.progressDeadlineSeconds * 1_000 };
}

/** Returns the object as it should be reported, and if that differs, for how long at most. */
export function withoutInheritedTimeout(
  object: KubeObject,
  inherited: InheritedTimeout | undefined,
  nowMs: number,
): { object: KubeObject; againMs?: number } {
  const condition = timeoutOf(object);
  if (!inherited || !(nowMs < inherited.untilMs) || !deepEqual(condition, inherited.condition)) return { object };
  const conditions = (object.status.conditions as Condition[]).filter((one) => one !== condition);
  return { object: { ...object, status: { ...object.status, conditions } }, againMs: inherited.untilMs - nowMs };
}
