/**
 * The fields of a schedule: `5`, `1-5`, `*`, `0-30/10`, `mon,wed`. The dialect is that of github.com/robfig/cron, which
 * Kubernetes uses.
 */
import { integerError, parseInteger } from '../../go/numbers.js';
import { splitFields } from '../../go/strings.js';

interface Bounds {
  readonly min: number;
  readonly max: number;
  /** Names of the values, starting at `min`. */
  readonly names?: readonly string[];
}

/** The values that a cron field matches. */
export interface CronField {
  /** Ascending. */
  readonly values: readonly number[];
  /** One of the field's ranges is `*` or `?` with a step of 1. A day field with a star does not restrict the days. */
  readonly hasStar: boolean;
}

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const DAYS = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];
const FIELDS: readonly Bounds[] = [
  { min: 0, max: 59 },
  { min: 0, max: 23 },
  { min: 1, max: 31 },
  { min: 1, max: 12, names: MONTHS },
  { min: 0, max: 6, names: DAYS },
];

/** An invalid schedule, with Kubernetes' message. */
export class ScheduleError extends Error {}

function parseWholeNumber(text: string): bigint {
  const number = parseInteger(text);
  if (number === undefined) throw new ScheduleError(`failed to parse int from ${text}: ${integerError('Atoi', text)}`);
  if (number < 0) throw new ScheduleError(`negative number (${number}) not allowed: ${text}`);
  return number;
}

function numberOrName(text: string, { min, names = [] }: Bounds): bigint {
  const index = names.indexOf(text.toLowerCase());
  return index < 0 ? parseWholeNumber(text) : BigInt(index + min);
}

const isStar = (text: string): boolean => text === '*' || text === '?';

/** Returns the first and last number of the range before the step. */
function rangeLimitsOf(text: string, range: string, bounds: Bounds): [bigint, bigint] {
  const [low = '', high, ...more] = range.split('-');
  if (isStar(low)) return [BigInt(bounds.min), BigInt(bounds.max)];
  const start = numberOrName(low, bounds);
  if (more.length > 0) throw new ScheduleError(`too many hyphens: ${text}`);
  return [start, high === undefined ? start : numberOrName(high, bounds)];
}

interface Range {
  readonly start: bigint;
  readonly end: bigint;
  readonly step: bigint;
}

function rangeOf(text: string, bounds: Bounds): Range {
  const [range = '', stepText, ...more] = text.split('/');
  const [start, last] = rangeLimitsOf(text, range, bounds);
  if (more.length > 0) throw new ScheduleError(`too many slashes: ${text}`);
  const step = stepText === undefined ? 1n : parseWholeNumber(stepText);
  // `5/15` runs up to the maximum.
  const end = stepText !== undefined && !range.includes('-') ? BigInt(bounds.max) : last;
  checkRange(text, { start, end, step }, bounds);
  return { start, end, step };
}

function checkRange(text: string, { start, end, step }: Range, { min, max }: Bounds): void {
  if (start < min) throw new ScheduleError(`beginning of range (${start}) below minimum (${min}): ${text}`);
  if (end > max) throw new ScheduleError(`end of range (${end}) above maximum (${max}): ${text}`);
  if (start > end) throw new ScheduleError(`beginning of range (${start}) beyond end of range (${end}): ${text}`);
  if (step === 0n) throw new ScheduleError(`step of range should be a positive number: ${text}`);
}

function fieldOf(text: string, bounds: Bounds): CronField {
  const values = new Set<number>();
  let hasStar = false;
  for (const part of text.split(',').filter((range) => range !== '')) {
    const { start, end, step } = rangeOf(part, bounds);
    for (let value = start; value <= end; value += step) values.add(Number(value));
    hasStar ||= isStar(part.split(/[-/]/, 1)[0]!) && step === 1n;
  }
  return { values: [...values].sort((a, b) => a - b), hasStar };
}

/** Parses minute, hour, day of month, month and day of week. Throws ScheduleError. */
export function parseCronFields(text: string): readonly CronField[] {
  const fields = splitFields(text);
  if (fields.length !== FIELDS.length) {
    throw new ScheduleError(`expected exactly 5 fields, found ${fields.length}: [${fields.join(' ')}]`);
  }
  return fields.map((field, i) => fieldOf(field, FIELDS[i]!));
}
