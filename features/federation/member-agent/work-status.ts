/** Describes what happened to a Work's objects, as its status. Pure. */
import { StatusError } from '../../../schemas/errors.js';
import {
  isOrphaningStop,
  type Manifest,
  type MemberObject,
  REPLICAS_PATH,
  STOPPED,
  type WorkStatus,
} from '../../../schemas/federation/work.js';
import { valueAtPath } from '../../../schemas/kinds/custom-scale.js';
import { memberLimits, type WorkItem } from '../../../schemas/messages/member-link.js';
import { isShallow } from '../../../schemas/messages/message-checks.js';
import type { Condition, KubeObject } from '../../../schemas/meta/object.js';
import { isJsonObject } from '../../../schemas/patch/json-value.js';
import type { ObjectOutcome } from './managed-object.js';

/** Invalid or forbidden manifests. Other errors, such as a missing namespace or a failing webhook, tend to pass. */
const REJECTIONS: ReadonlySet<number> = new Set([400, 403, 405, 413, 415, 422]);
const NAME_CHARS_MAX = 253;

export const isRejection = (error: unknown): error is StatusError =>
  error instanceof StatusError && (REJECTIONS.has(error.code) || error.reason === 'AlreadyExists');

export const messageOf = (error: unknown): string =>
  String((error as Error).message).slice(0, memberLimits.messageCharsMax);

const condition = (type: string, status: Condition['status'], reason: string, message = ''): Condition => ({
  type,
  status,
  reason,
  message,
});

function failure(type: string, error: Error): Condition {
  const reason = error instanceof StatusError && /^\w{1,63}$/.test(error.reason) ? error.reason : 'Error';
  return condition(type, isRejection(error) ? 'False' : 'Unknown', reason, messageOf(error));
}

function conditionsOf(outcomes: readonly ObjectOutcome[], spec: WorkItem['spec']): Condition[] {
  const errors = outcomes.flatMap(({ error }) => error ?? []);
  const error = errors.find(isRejection) ?? errors[0];
  if (spec.tombstone) {
    if (error) return [failure('Deleted', error)];
    const isDone = outcomes.every(({ object, againMs }) => !object && againMs === undefined);
    const reason = isOrphaningStop(spec) ? STOPPED : 'Deleted';
    return [isDone ? condition('Deleted', 'True', reason) : condition('Deleted', 'False', 'Deleting')];
  }
  return [
    error ? failure('Applied', error) : condition('Applied', 'True', 'Applied'),
    outcomes.every(({ object }) => object)
      ? condition('Available', 'True', 'Exists')
      : condition('Available', 'False', 'Missing'),
  ];
}

function identifierOf({ apiVersion, kind, metadata: { namespace, name } }: Manifest, ordinal: number) {
  const [version, group] = apiVersion.split('/').reverse();
  const parts = Object.entries({ group, version, kind, namespace, name });
  const given = parts.flatMap(([field, text]) => (text ? [[field, text.slice(0, NAME_CHARS_MAX)] as const] : []));
  return { ordinal, ...Object.fromEntries(given) };
}

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;

export function summarize(object: KubeObject, replicasPath = REPLICAS_PATH): MemberObject {
  const [{ generation }, { status }, replicas] = [object.metadata, object, valueAtPath(object, replicasPath)];
  const isReported = isJsonObject(status) && isShallow(status, memberLimits.statusDepthMax);
  const text = isReported ? JSON.stringify(status) : undefined;
  return {
    ...(isCount(generation) && { generation }),
    ...(isCount(replicas) && { replicas }),
    ...(text !== undefined && text.length <= memberLimits.statusCharsMax && { status: JSON.parse(text) }),
  };
}

export function statusOf({ generation, spec }: WorkItem, outcomes: readonly ObjectOutcome[]): WorkStatus {
  const object = outcomes[0]?.object;
  return {
    observedGeneration: generation,
    conditions: conditionsOf(outcomes, spec).map((one) => ({ ...one, observedGeneration: generation })),
    manifestConditions: outcomes.map((outcome, ordinal) => ({
      identifier: identifierOf(spec.workload.manifests[ordinal]!, ordinal),
      conditions: conditionsOf([outcome], spec),
    })),
    ...(object && { object: summarize(object, spec.replicasPath) }),
  };
}
