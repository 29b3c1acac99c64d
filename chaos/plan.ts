/**
 * A chaos plan, bounded in time: `steps` run in sequence, and `rates` inject faults at random times. The seed
 * determines the schedule, and also which target is picked when a selector matches several. A plan with a
 * `steadyState` is an experiment: it tests the user's application.
 */
import { readSettings } from '../schemas/encoding/yaml/read-settings.js';
import { type Action, actionDurationMs, actionText, targetsPods } from './actions.js';
import { ChaosError } from './chaos-error.js';
import { parseAction } from './parse-action.js';
import { duration, list, number, readMapping, readNamespace, text, within } from './plan-fields.js';
import { parseChecks, type SteadyStateCheck } from './steady-state/parse-checks.js';
import type { SeededRandom } from '../server/process/seeded-random.js';

export interface Plan {
  readonly name: string | undefined;
  /** The namespace of the checks and the target pods. The default is the kubeconfig's. */
  readonly namespace: string | undefined;
  readonly steadyState: readonly SteadyStateCheck[] | undefined;
  readonly seed: number | undefined;
  /** The duration of the fault phase. */
  readonly forMs: number;
  /** The time that the cluster has to recover after the last fault. */
  readonly recoveryMs: number;
  readonly writesPerSecond: number;
  readonly steps: readonly Step[];
  readonly rates: readonly Rate[];
}

interface Step {
  /** The delay after the previous step. */
  readonly afterMs: number;
  readonly action: Action;
}

interface Rate {
  /** The mean interval between faults. */
  readonly everyMs: number;
  readonly action: Action;
}

export interface ScheduledFault {
  readonly atMs: number;
  /** False for a random fault. */
  readonly isStep: boolean;
  readonly action: Action;
}

const limits = {
  forMsMax: 60 * 60_000,
  recoveryMsMax: 10 * 60_000,
  faultsMax: 1_000,
  writesPerSecondMax: 500,
} as const;
const defaults = { calm: '30s', writesPerSecond: 20 } as const;
/** An experiment without `for` goes on for this long after its last fault, whose effect may show late. */
const observeMs = 5_000;
const planFields = ['name', 'namespace', 'steadyState', 'seed', 'for', 'calm', 'load', 'steps', 'rates'];

/** Parses a YAML plan. Throws a one-line ChaosError for the first problem. */
export function parsePlan(file: Uint8Array | string): Plan {
  const plan = readMapping(parseYaml(file), 'the plan', planFields);
  const steadyState = 'steadyState' in plan ? parseChecks(plan['steadyState']) : undefined;
  const load = readMapping(plan['load'] ?? {}, 'load', ['writesPerSecond']);
  const steps = list(plan['steps'], 'steps').map((step, i) => parseStep(step, `steps[${i}]`));
  const rates = list(plan['rates'], 'rates').map((rate, i) => parseRate(rate, `rates[${i}]`));
  if (steps.length + rates.length === 0) throw new ChaosError('the plan is empty: add steps, rates or both');
  const stepsMs = steps.reduce((sum, { afterMs }) => sum + afterMs, 0);
  if (plan['for'] === undefined && rates.length > 0)
    throw new ChaosError('a plan with rates needs a duration, e.g. for: 2m');
  const waitsForFaults = steps.some(({ action }) => endsWithRun(action));
  const faultsMs = steadyState || waitsForFaults ? lastFaultEndMs(steps) : stepsMs;
  const defaultMs = faultsMs + (steadyState ? observeMs : 0);
  const forMs = plan['for'] === undefined ? defaultMs : duration(plan['for'], 'for', limits.forMsMax);
  if (stepsMs > forMs) throw new ChaosError(`the steps take longer (${stepsMs / 1_000} s) than the plan`);
  if (plan['name'] !== undefined && !steadyState) throw new ChaosError('name applies only to a plan with steadyState');
  if (plan['namespace'] !== undefined && !steadyState && !actionsOf({ steps, rates }).some(targetsPods))
    throw new ChaosError('namespace applies only to a plan that has steadyState or faults in pods');
  const defaultWrites = steadyState && plan['load'] === undefined ? 0 : defaults.writesPerSecond;
  return {
    name: plan['name'] === undefined ? undefined : text(plan['name'], 'name'),
    namespace: readNamespace(plan['namespace'], 'namespace'),
    steadyState,
    seed: plan['seed'] === undefined ? undefined : number(plan['seed'], 'seed', Number.MAX_SAFE_INTEGER),
    forMs,
    recoveryMs: duration(plan['calm'] ?? defaults.calm, 'calm', limits.recoveryMsMax),
    writesPerSecond: number(
      load['writesPerSecond'] ?? defaultWrites,
      'load.writesPerSecond',
      limits.writesPerSecondMax,
    ),
    steps,
    rates,
  };
}

export const actionsOf = ({ steps, rates }: Pick<Plan, 'steps' | 'rates'>): Action[] =>
  [...steps, ...rates].map(({ action }) => action);

/** A kill has no duration, and nothing ends a pause early. */
const endsWithRun = ({ kind }: Action): boolean => kind !== 'kill' && kind !== 'pause';

/** Names the first step whose fault the plan's `for` would end early, with the fix. */
export function describeShortenedStep({ steps, forMs }: Pick<Plan, 'steps' | 'forMs'>): string | undefined {
  let atMs = 0;
  for (const { afterMs, action } of steps) {
    atMs += afterMs;
    if (endsWithRun(action) && atMs + actionDurationMs(action) > forMs)
      return `the plan's for (${forMs / 1_000} s) ends "${actionText(action)}" early: set it to at least ${lastFaultEndMs(steps) / 1_000}s, or shorten --for`;
  }
  return undefined;
}

/** Returns the earliest end of the fault phase that gives a late step its planned duration and time of observation. */
export function phaseEndMs({ forMs }: Plan, { atMs, action, isStep }: ScheduledFault, injectedAtMs: number): number {
  if (!isStep) return forMs;
  return Math.max(forMs, injectedAtMs + Math.min(actionDurationMs(action) + observeMs, forMs - atMs));
}

function lastFaultEndMs(steps: readonly Step[]): number {
  let atMs = 0;
  return steps.reduce((endMs, { afterMs, action }) => Math.max(endMs, (atMs += afterMs) + actionDurationMs(action)), 0);
}

/** Expands a plan into faults sorted by time. The result depends only on the plan and the seed. */
export function buildSchedule({ forMs, steps, rates }: Plan, random: SeededRandom): ScheduledFault[] {
  const planned: ScheduledFault[] = [];
  let atMs = 0;
  for (const { afterMs, action } of steps) planned.push({ atMs: (atMs += afterMs), action, isStep: true });
  for (const { everyMs, action } of rates) {
    const wait = () => -Math.log(1 - random.next()) * everyMs;
    for (let at = wait(); at < forMs && planned.length < limits.faultsMax; at += wait())
      planned.push({ atMs: at, action, isStep: false });
  }
  return planned.sort((a, b) => a.atMs - b.atMs);
}

function parseStep(value: unknown, where: string): Step {
  const step = readMapping(value, where, ['after', 'do']);
  return {
    afterMs: duration(step['after'] ?? '0s', `${where}.after`, limits.forMsMax),
    action: action(step['do'], where),
  };
}

function parseRate(value: unknown, where: string): Rate {
  const rate = readMapping(value, where, ['every', 'do']);
  const everyMs = duration(rate['every'], `${where}.every`, limits.forMsMax);
  if (everyMs < 100) throw new ChaosError(`${where}.every must be at least 100ms`);
  return { everyMs, action: action(rate['do'], where) };
}

function action(value: unknown, where: string): Action {
  if (typeof value !== 'string') throw new ChaosError(`${where}.do is missing, e.g. do: kill host h1`);
  return within(`${where}.do`, () => parseAction(value));
}

function parseYaml(file: Uint8Array | string): unknown {
  return within('the plan is not valid YAML', () => readSettings(file, ['name', 'namespace', 'contains']));
}
