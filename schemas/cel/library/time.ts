import { integerError, parseInteger } from '../../go/numbers.js';
import { timeZoneNames } from '../../go/time-zones.js';
import { isZoneLoaded, offsetAt } from '../../go/zone-offset.js';
import { Failure } from '../values/failure.js';
import type { Meter } from '../values/meter.js';
import type { Duration, Timestamp } from '../values/value.js';
import type { Definition } from './overload.js';

/**
 * Returns the offset in seconds east of UTC. `zone` is a name or an offset such as `-08:00`; anything else throws a
 * Failure.
 */
function offsetOf(zone: string, seconds: number, meter: Meter): number {
  // The local zone is UTC in Kubernetes' API server images, and a rule's result must not depend on the machine.
  if (zone === '' || zone === 'UTC' || zone === 'Local') return 0;
  const colon = zone.indexOf(':');
  if (colon < 0) return namedOffset(zone, seconds, meter);
  const [hours, minutes] = [parseWholeNumber(zone.slice(0, colon)), parseWholeNumber(zone.slice(colon + 1))];
  const offsetMinutes = hours * 60n + (zone.startsWith('-') ? -minutes : minutes);
  // Go computes the offset in nanoseconds, which can overflow.
  return Number(BigInt.asIntN(64, offsetMinutes * unitNanos.getMinutes) / unitNanos.getSeconds);
}

function namedOffset(zone: string, seconds: number, meter: Meter): number {
  if (zone.includes('..') || /^[/\\]/.test(zone)) throw new Failure('time: invalid location name');
  if (!timeZoneNames().has(zone)) throw new Failure(`unknown time zone ${zone}`);
  meter.charge(isZoneLoaded(zone) ? 20 : 320); // Node's time zone lookups are slow.
  return offsetAt(seconds * 1000, zone) / 1000;
}

function parseWholeNumber(text: string): bigint {
  const value = parseInteger(text);
  if (value === undefined) throw new Failure(integerError('Atoi', text));
  return value;
}

type Read = (local: Date, time: Timestamp) => number;

const dayOfYear: Read = (local) => {
  const start = new Date(local);
  start.setUTCMonth(0, 1);
  return Math.round((local.getTime() - start.getTime()) / 86_400_000);
};

const parts: Readonly<Record<string, Read>> = {
  getFullYear: (local) => local.getUTCFullYear(),
  getMonth: (local) => local.getUTCMonth(),
  getDayOfYear: dayOfYear,
  getDayOfMonth: (local) => local.getUTCDate() - 1,
  getDate: (local) => local.getUTCDate(),
  getDayOfWeek: (local) => local.getUTCDay(),
  getHours: (local) => local.getUTCHours(),
  getMinutes: (local) => local.getUTCMinutes(),
  getSeconds: (local) => local.getUTCSeconds(),
  getMilliseconds: (_, { nanos }) => Math.floor(nanos / 1_000_000),
};

const unitNanos = {
  getHours: 3_600_000_000_000n,
  getMinutes: 60_000_000_000n,
  getSeconds: 1_000_000_000n,
  getMilliseconds: 1_000_000n,
};

export const timeFunctions: readonly Definition[] = [
  ...Object.entries(parts).flatMap(([name, read]): Definition[] => {
    const run: Definition[1] = ([time, zone], meter) => {
      const { seconds } = time as Timestamp;
      const offset = zone === undefined ? 0 : offsetOf(zone as string, seconds, meter);
      return BigInt(read(new Date((seconds + offset) * 1000), time as Timestamp));
    };
    return [
      [`timestamp ${name}(): int`, run],
      [`timestamp ${name}(string): int`, run],
    ];
  }),
  ...Object.entries(unitNanos).map(([name, unit]): Definition => {
    return [`duration ${name}(): int`, ([value]) => (value as Duration).nanos / unit];
  }),
];
