/** When a machine is short of something: the kubelet's hard eviction thresholds. Pure. */
import {
  canonicalQuantity,
  quantityOfBytes,
  quantityOfMilli,
  valueOf,
  whyNoQuantity,
} from '../../schemas/meta/quantity.js';
import type { Pressure } from '../node/pressure.js';

/** What pods use up. */
export type Scarce = 'memory' | 'ephemeral-storage' | 'inodes' | 'pids';

interface Meaning {
  readonly pressure: Pressure;
  readonly resource: Scarce;
}

const SIGNALS = {
  'memory.available': { pressure: 'MemoryPressure', resource: 'memory' },
  'nodefs.available': { pressure: 'DiskPressure', resource: 'ephemeral-storage' },
  'nodefs.inodesFree': { pressure: 'DiskPressure', resource: 'inodes' },
  'imagefs.available': { pressure: 'DiskPressure', resource: 'ephemeral-storage' },
  'imagefs.inodesFree': { pressure: 'DiskPressure', resource: 'inodes' },
  'pid.available': { pressure: 'PIDPressure', resource: 'pids' },
} as const satisfies Readonly<Record<string, Meaning>>;

export type Signal = keyof typeof SIGNALS;

/** Below this much, pods have to go. */
export interface Threshold {
  readonly signal: Signal;
  /** A quantity, or a part of what there is in all, such as `10%`. */
  readonly least: string;
}

export interface Observed {
  readonly capacity: number;
  readonly available: number;
}

/** Without what this machine can't tell. */
export type Observations = Partial<Readonly<Record<Signal, Observed>>>;

export interface Shortage extends Meaning, Threshold {
  /** As it is told. */
  readonly text: string;
}

/** `memory.available<100Mi,nodefs.available<10%`, as `--eviction-hard` of a kubelet. Nothing is watched that isn't named. Throws Error for what is no such list. */
export function thresholdsIn(text: string): readonly Threshold[] {
  const statements = text.split(',').filter((part) => part.trim() !== '');
  const thresholds = statements.map((statement): Threshold => {
    const [signal = '', least = ''] = statement.split('<', 2).map((part) => part.trim());
    if (!isSignal(signal)) throw new Error(`--eviction-hard: unsupported eviction signal ${JSON.stringify(signal)}`);
    const why = whyNoAmount(least);
    if (why === undefined) return { signal, least };
    throw new Error(`--eviction-hard: ${JSON.stringify(statement)}: ${why}`);
  });
  return thresholds.filter(({ least }) => least !== '0%' && least !== '100%');
}

const isSignal = (name: string): name is Signal => Object.hasOwn(SIGNALS, name);

function whyNoAmount(text: string): string | undefined {
  const [, percent] = /^(\d+(?:\.\d+)?)%$/.exec(text) ?? [];
  if (percent !== undefined) return Number(percent) <= 100 ? undefined : 'it must be 100% at most';
  return whyNoQuantity(text) ?? (valueOf(text) > 0 ? undefined : 'it must be more than 0');
}

/** What a threshold means where there is so much in all. Percentages are as exact as the kubelet's. */
export function leastOf({ least }: Threshold, capacity: number): number {
  if (!least.endsWith('%')) return valueOf(least);
  return Math.trunc(capacity * Math.fround(Math.fround(Number(least.slice(0, -1))) / 100));
}

/** Memory before all others: a machine without it stands still. */
export function shortagesOf(thresholds: readonly Threshold[], observations: Observations): Shortage[] {
  const shortages = thresholds.flatMap((threshold): Shortage[] => {
    const { signal, least } = threshold;
    const seen = observations[signal];
    if (!seen || leastOf(threshold, seen.capacity) <= seen.available) return [];
    const { resource } = SIGNALS[signal];
    const wanted = least.endsWith('%') ? quantityOfBytes(leastOf(threshold, seen.capacity)) : canonicalQuantity(least);
    const isBytes = resource === 'memory' || resource === 'ephemeral-storage';
    const left = isBytes ? quantityOfBytes(seen.available) : quantityOfMilli(seen.available * 1_000);
    return [{ ...threshold, ...SIGNALS[signal], text: `Threshold quantity: ${wanted}, available: ${left}. ` }];
  });
  return shortages.sort((a, b) => Number(b.resource === 'memory') - Number(a.resource === 'memory'));
}
