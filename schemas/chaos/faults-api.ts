/** The requests and responses of `/troupe/v1/faults` (docs/chaos/experiments.md). */
import { BadRequestError } from '../errors.js';
import { type BusEffect, type BusFault, chaosLimits, type ProcessReport } from '../messages/chaos.js';
import type { SupervisorReport } from '../messages/supervisor.js';

export const killTargets = ['actor', 'shard', 'host', 'gateway', 'agent', 'nats', 'redis'] as const;
export const outageTargets = { 'power-off': ['node'], 'cut-off': ['node', 'site'] } as const;
export const pauseTargets = ['host', 'gateway', 'agent'] as const;
export const busEffects = ['drop', 'delay', 'duplicate'] as const satisfies BusEffect[];
export type KillTarget = (typeof killTargets)[number];
export type PauseTarget = (typeof pauseTargets)[number];
export type OutageAction = keyof typeof outageTargets;
export type OutageTarget = (typeof outageTargets)[OutageAction][number];

export const isServer = (target: string): target is 'nats' | 'redis' => target === 'nats' || target === 'redis';

/** Applying an outage can take almost as long. */
export const OUTAGE_MS_MIN = 1_000;

export const ONLY_ACTORS_REFUSAL =
  'this cluster accepts only killed actors: other faults need a multi-process cluster that was created with --allow-chaos';
export const NO_SUPERVISOR_REFUSAL =
  'this fault needs the supervisor of a distributed cluster on one machine, and none responds: create such a cluster with `troupe up --hosts 3 --nodes 3`, and reach it without --bus';

/** A name, or a pattern with `*`. Undefined selects the only one of its kind. */
type Selector = string | undefined;

export interface KillFault {
  readonly kind: 'kill';
  readonly what: KillTarget;
  readonly select: Selector;
}

export interface OutageFault {
  readonly kind: 'outage';
  readonly action: OutageAction;
  readonly what: OutageTarget;
  readonly select: Selector;
  readonly forMs: number;
}

/** A fault in Troupe's own components. */
export type ClusterFault =
  | KillFault
  | OutageFault
  | { readonly kind: 'pause'; readonly what: PauseTarget; readonly select: Selector; readonly forMs: number }
  | { readonly kind: 'bus'; readonly fault: BusFault };

/** The body of a POST. `choice`, at least 0 and below 1, picks among the selector's matches; the default is random. */
export type FaultRequest =
  | { readonly action: 'kill'; readonly target: KillTarget; readonly selector?: Selector; readonly choice?: number }
  | {
      readonly action: 'pause' | OutageAction;
      readonly target: PauseTarget | OutageTarget;
      readonly selector?: Selector;
      readonly forMs: number;
      readonly choice?: number;
    }
  | {
      readonly action: BusEffect;
      readonly subject: string;
      readonly forMs: number;
      readonly rate?: number;
      readonly delayMs?: number;
    };

/** The response to a POST. */
export interface FaultResult {
  readonly target: string;
  /** For example `h1`, `pods#3` or `bidder/pool-1`. For a bus fault, the subject. */
  readonly name: string;
  /** What each affected process did. */
  readonly messages: readonly string[];
}

/** The response to a GET: the processes that were started with `--allow-chaos`, and their active faults. */
export interface FaultStatus {
  readonly processes: readonly ProcessReport[];
  /** Only a distributed cluster on one machine has one. */
  readonly supervisor?: SupervisorReport | undefined;
}

/** The response to a DELETE. */
export type ClearedFaults = Pick<FaultResult, 'messages'>;

const TEXT_LENGTH_MAX = 1_000;

export function toFaultRequest(fault: ClusterFault, choice: number): FaultRequest {
  if (fault.kind === 'kill') return { action: 'kill', target: fault.what, selector: fault.select, choice };
  if (fault.kind !== 'bus') {
    const action = fault.kind === 'pause' ? fault.kind : fault.action;
    return { action, target: fault.what, selector: fault.select, forMs: fault.forMs, choice };
  }
  const { effect: action, subject, rate, delayMs, forMs } = fault.fault;
  return { action, subject, rate, forMs, ...(action === 'delay' && { delayMs }) };
}

/** Throws BadRequestError for a missing, unknown or invalid field. */
export function parseFaultRequest(body: unknown): { fault: ClusterFault; choice: number | undefined } {
  if (typeof body !== 'object' || body === null || Array.isArray(body))
    throw new BadRequestError('the body must be an object such as {"action":"kill","target":"actor","selector":"*"}');
  const unread = new Map<string, unknown>(Object.entries(body));
  const take = (field: string): unknown => {
    const value = unread.get(field);
    unread.delete(field);
    return value;
  };
  const fault = readFault(take);
  const choice = fault.kind === 'bus' ? undefined : take('choice');
  if (choice !== undefined && !(typeof choice === 'number' && choice >= 0 && choice < 1))
    throw new BadRequestError('choice must be a number that is at least 0 and below 1');
  const [unknown] = unread.keys();
  if (unknown !== undefined)
    throw new BadRequestError(`this fault has no field ${JSON.stringify(unknown.slice(0, 100))}`);
  return { fault, choice };
}

function readFault(take: (field: string) => unknown): ClusterFault {
  const oneOf = <T extends string>(field: string, values: readonly T[]): T => {
    const value = take(field) as T;
    if (!values.includes(value)) throw new BadRequestError(`${field} must be one of ${values.join(', ')}`);
    return value;
  };
  const text = (field: string, value = take(field)): string => {
    if (typeof value === 'string' && value !== '' && value.length <= TEXT_LENGTH_MAX) return value;
    throw new BadRequestError(`${field} must be a string of 1 to ${TEXT_LENGTH_MAX} characters`);
  };
  const number = (field: string, max: number, byDefault?: number): number => {
    const value = take(field) ?? byDefault;
    if (typeof value === 'number' && value >= 0 && value <= max) return value;
    throw new BadRequestError(`${field} must be a number from 0 to ${max}`);
  };
  const selector = (isRequired = false): Selector => {
    const value = take('selector');
    return value === undefined && !isRequired ? undefined : text('selector', value);
  };
  const action = oneOf('action', ['kill', 'pause', ...busEffects, 'power-off', 'cut-off']);
  if (action === 'kill') {
    const what = oneOf('target', killTargets);
    return { kind: 'kill', what, select: selector(what === 'actor' || what === 'shard') };
  }
  const forMs = number('forMs', chaosLimits.forMsMax);
  if (action === 'pause') return { kind: 'pause', what: oneOf('target', pauseTargets), select: selector(), forMs };
  if (action === 'power-off' || action === 'cut-off') {
    if (forMs < OUTAGE_MS_MIN) throw new BadRequestError(`forMs must be at least ${OUTAGE_MS_MIN}`);
    const what = oneOf<OutageTarget>('target', outageTargets[action]);
    return { kind: 'outage', action, what, select: selector(), forMs };
  }
  const delayMs = action === 'delay' ? number('delayMs', chaosLimits.delayMsMax) : 0;
  return {
    kind: 'bus',
    fault: { effect: action, subject: text('subject'), rate: number('rate', 1, 1), delayMs, forMs },
  };
}
