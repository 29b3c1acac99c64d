/**
 * A chaos plan, bounded in time: `steps` run in sequence, and `rates` inject faults at random times. The seed
 * determines the schedule, and also which target is picked when a selector matches several.
 */
import { readSettings } from '../../../schemas/encoding/yaml/read-settings.js';
import { type Action, parseAction } from './actions.js';
import { ChaosError } from './chaos-error.js';
import { durationMs } from '../../../server/process/durations.js';
import type { SeededRandom } from '../../../server/process/seeded-random.js';

export interface Plan {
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
  readonly action: Action;
}

const limits = {
  forMsMax: 60 * 60_000,
  recoveryMsMax: 10 * 60_000,
  faultsMax: 1_000,
  writesPerSecondMax: 500,
} as const;
const defaults = { calm: '30s', writesPerSecond: 20 } as const;

/** Parses a YAML plan. Throws a one-line ChaosError for the first problem. */
export function parsePlan(text: Uint8Array | string): Plan {
  const plan = readMapping(parseYaml(text), 'the plan', ['seed', 'for', 'calm', 'load', 'steps', 'rates']);
  const load = readMapping(plan['load'] ?? {}, 'load', ['writesPerSecond']);
  const steps = list(plan['steps'], 'steps').map((step, i) => parseStep(step, `steps[${i}]`));
  const rates = list(plan['rates'], 'rates').map((rate, i) => parseRate(rate, `rates[${i}]`));
  if (steps.length + rates.length === 0) throw new ChaosError('the plan is empty: add steps, rates or both');
  const stepsMs = steps.reduce((sum, { afterMs }) => sum + afterMs, 0);
  if (plan['for'] === undefined && rates.length > 0)
    throw new ChaosError('a plan with rates needs a duration, e.g. for: 2m');
  const forMs = plan['for'] === undefined ? stepsMs : duration(plan['for'], 'for', limits.forMsMax);
  if (stepsMs > forMs) throw new ChaosError(`the steps take longer (${stepsMs / 1_000} s) than the plan`);
  return {
    seed: plan['seed'] === undefined ? undefined : number(plan['seed'], 'seed', Number.MAX_SAFE_INTEGER),
    forMs,
    recoveryMs: duration(plan['calm'] ?? defaults.calm, 'calm', limits.recoveryMsMax),
    writesPerSecond: number(
      load['writesPerSecond'] ?? defaults.writesPerSecond,
      'load.writesPerSecond',
      limits.writesPerSecondMax,
    ),
    steps,
    rates,
  };
}

/** Expands a plan into faults sorted by time. The result depends only on the plan and the seed. */
export function buildSchedule({ forMs, steps, rates }: Plan, random: SeededRandom): ScheduledFault[] {
  const planned: ScheduledFault[] = [];
  let atMs = 0;
  for (const { afterMs, action } of steps) planned.push({ atMs: (atMs += afterMs), action });
  for (const { everyMs, action } of rates) {
    const wait = () => -Math.log(1 - random.next()) * everyMs;
    for (let at = wait(); at < forMs && planned.length < limits.faultsMax; at += wait())
      planned.push({ atMs: at, action });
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

function duration(value: unknown, where: string, mostMs: number): number {
  const ms = within(where, () => durationMs(String(value)));
  if (ms > mostMs) throw new ChaosError(`${where} must be at most ${mostMs / 60_000} minutes`);
  return ms;
}

function number(value: unknown, where: string, max: number): number {
  if (typeof value === 'string' && /^\d+(\.\d+)?$/.test(value))
    throw new ChaosError(`${where} must be a number without quotes: ${value}`);
  if (typeof value !== 'number' || !(value >= 0 && value <= max))
    throw new ChaosError(`${where} must be a number from 0 to ${max}`);
  return value;
}

function readMapping(value: unknown, where: string, fields: readonly string[]): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new ChaosError(`${where} must be a mapping with the fields ${fields.join(', ')}`);
  const unknown = Object.keys(value).find((field) => !fields.includes(field));
  if (unknown) throw new ChaosError(`${where} has an unknown field ${unknown}; valid fields are ${fields.join(', ')}`);
  return value as Record<string, unknown>;
}

function list(value: unknown, where: string): readonly unknown[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value)) throw new ChaosError(`${where} must be a list`);
  return value;
}

function parseYaml(text: Uint8Array | string): unknown {
  return within('the plan is not valid YAML', () => readSettings(text));
}

function within<T>(where: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw new ChaosError(`${where}: ${(error as Error).message.split('\n')[0]}`);
  }
}
