/** Reads the fields of a plan. Each function throws a one-line ChaosError that names the field, `where`. */
import { durationMs } from '../server/process/durations.js';
import { ChaosError } from './chaos-error.js';

const textLengthMax = 1_000;

export function text(value: unknown, where: string): string {
  if (typeof value === 'string' && value !== '' && value.length <= textLengthMax) return value;
  throw new ChaosError(
    value === undefined ? `${where} is missing` : `${where} must be a string of 1 to ${textLengthMax} characters`,
  );
}

export function readNamespace(value: unknown, where: string): string | undefined {
  if (value === undefined || (typeof value === 'string' && /^[a-z0-9-]{1,63}$/.test(value))) return value;
  throw new ChaosError(`${where} must be the name of a namespace`);
}

export function duration(value: unknown, where: string, mostMs: number): number {
  const ms = within(where, () => durationMs(String(value)));
  if (ms < 0) throw new ChaosError(`${where} must not be negative`);
  if (ms > mostMs) throw new ChaosError(`${where} must be at most ${mostMs / 60_000} minutes`);
  return ms;
}

export function number(value: unknown, where: string, max: number): number {
  if (typeof value === 'string' && /^\d+(\.\d+)?$/.test(value))
    throw new ChaosError(`${where} must be a number without quotes: ${value}`);
  if (typeof value !== 'number' || !(value >= 0 && value <= max))
    throw new ChaosError(`${where} must be a number from 0 to ${max}`);
  return value;
}

export function readMapping(
  value: unknown,
  where: string,
  fields: readonly string[],
): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new ChaosError(`${where} must be a mapping with the fields ${fields.join(', ')}`);
  const unknown = Object.keys(value).find((field) => !fields.includes(field));
  if (unknown) throw new ChaosError(`${where} has an unknown field ${unknown}; valid fields are ${fields.join(', ')}`);
  return value as Record<string, unknown>;
}

export function list(value: unknown, where: string): readonly unknown[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value)) throw new ChaosError(`${where} must be a list`);
  return value;
}

export function within<T>(where: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw new ChaosError(`${where}: ${(error as Error).message.split('\n')[0]}`);
  }
}
