/** What a rule finds in one object. It does not depend on the time, so it is computed once per state of the object. */
import type { KubeObject } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import type { LogSource, ProblemReason } from '../../../schemas/problems/problem.js';
import { shellWord } from '../../../schemas/text/shell-word.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';

export const SECOND = 1_000;
export const MINUTE = 60 * SECOND;

/** Reads another object. The result may hide a finding, but must not appear in it: the user may lack the permission. */
export type Lookup = (type: string, key: string) => Promise<KubeObject | undefined>;
/** The same for all objects of a type. */
export type ListLookup = (type: string, namespace?: string) => Promise<readonly CacheEntry[]>;

export interface EventQuery {
  /** The latest Event with one of these reasons, or of `clearedBy`, counts. */
  readonly reasons: readonly string[];
  readonly clearedBy?: readonly string[];
  readonly prefix?: string;
  /** Without such an Event, there is no problem. */
  readonly isRequired?: boolean;
}

export interface Finding {
  readonly reason: ProblemReason;
  /** Replaces the reason's alert name. */
  readonly alert?: string;
  readonly sinceMs: number;
  /** For a state that recurs: the problem began with the first of these Events. */
  readonly beganWith?: Pick<EventQuery, 'reasons' | 'prefix'>;
  /** How long the state is normal. Defaults to 0. */
  readonly graceMs?: number;
  /** When the finding expires, if it is about something that happened. */
  readonly untilMs?: number | undefined;
  readonly cause: string;
  readonly advice: string;
  /** Defaults to `kubectl describe` of the object. */
  readonly command?: string;
  readonly event?: EventQuery;
  readonly log?: LogSource | undefined;
  /** It is normal while a pod of the same owner is terminating, and so about to free its resources. */
  readonly mayAwaitTermination?: boolean;
  /** A cluster-scoped type that reports the same. The finding is for the searches that do not include that type. */
  readonly standsInFor?: string;
  /** The node that the cause names. Other pods of the same owner may wait for others. */
  readonly awaitedNode?: string;
  /** The node whose full disk is the cause. */
  readonly fullNode?: string | undefined;
  /** The keys of the claims of a pod that a taint keeps out. Disk pressure on their node is then the cause. */
  readonly taintedClaims?: readonly string[] | undefined;
  readonly unless?: (lookup: Lookup, list: ListLookup, nowMs: number) => Promise<boolean>;
}

/** The fields that the conditions of all kinds share. */
export interface AnyCondition {
  readonly type?: string;
  readonly status?: string;
  readonly reason?: string;
  readonly message?: string;
  readonly lastTransitionTime?: string | null;
}

export function conditionWith(object: KubeObject, type: string, status: string): AnyCondition | undefined {
  const { conditions } = (object['status'] ?? {}) as { conditions?: readonly AnyCondition[] };
  return conditions?.find((condition) => condition.type === type && condition.status === status);
}

/** Falls back to the creation of the object. */
export const timeOr = ({ metadata }: KubeObject, time?: string | null): number =>
  parseTime(time || metadata.creationTimestamp);

export const sinceOf = (object: KubeObject, condition: AnyCondition | undefined): number =>
  timeOr(object, condition?.lastTransitionTime);

/** The object's name and namespace, as arguments of a command. */
export const argumentsOf = ({ metadata: { name, namespace } }: KubeObject): string =>
  `${shellWord(name)}${namespace ? ` -n ${namespace}` : ''}`;

/** Ends a message from elsewhere with a period. */
export const sentence = (text: string | undefined): string => (text ?? '').trim().replace(/(?<=[^.!?])$/, '.');

/** Turns a clause of a trace into a sentence. The name of a field or a command keeps its case. */
export const asSentence = (clause: string): string =>
  sentence(clause.replace(/^(?!kubectl )[a-z](?=[a-z]*[ ,])/, (first) => first.toUpperCase()));
