/** Detects resource shortages with the kubelet's hard eviction thresholds. Pure. */
import {
  canonicalQuantity,
  quantityOfBytes,
  quantityOfMilli,
  valueOf,
  findQuantityError,
} from '../../schemas/meta/quantity.js';
import type { Pressure } from '../node/pressure.js';

/** A resource that pods can exhaust. */
export type EvictionResource = 'memory' | 'ephemeral-storage' | 'inodes' | 'pids';

interface Meaning {
  readonly pressure: Pressure;
  readonly resource: EvictionResource;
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

/** Pods are evicted when less than this amount is available. */
export interface Threshold {
  readonly signal: Signal;
  /** A quantity, or a percentage of the capacity such as `10%`. */
  readonly least: string;
}

export interface Observed {
  readonly capacity: number;
  readonly available: number;
}

/** Signals that this machine cannot measure are absent. */
export type Observations = Partial<Readonly<Record<Signal, Observed>>>;

export interface Shortage extends Meaning, Threshold {
  /** The threshold in bytes, inodes or processes. */
  readonly leastAmount: number;
  /** The text for the eviction message. */
  readonly text: string;
}

/**
 * Parses a list such as `memory.available<100Mi,nodefs.available<10%`, like the kubelet's `--eviction-hard`. Signals
 * that are not listed are not monitored. Throws Error for invalid input.
 */
export function parseThresholds(text: string): readonly Threshold[] {
  const statements = text.split(',').filter((part) => part.trim() !== '');
  const thresholds = statements.map((statement): Threshold => {
    const [signal = '', least = ''] = statement.split('<', 2).map((part) => part.trim());
    if (!isSignal(signal)) throw new Error(`--eviction-hard: unsupported eviction signal ${JSON.stringify(signal)}`);
    const problem = validateAmount(least);
    if (problem === undefined) return { signal, least };
    throw new Error(`--eviction-hard: ${JSON.stringify(statement)}: ${problem}`);
  });
  // As for the kubelet, the last threshold of a signal applies.
  const bySignal = new Map(thresholds.map((threshold) => [threshold.signal, threshold]));
  return [...bySignal.values()].filter(({ least }) => least !== '0%' && least !== '100%');
}

const isSignal = (name: string): name is Signal => Object.hasOwn(SIGNALS, name);

function validateAmount(text: string): string | undefined {
  const [, percent] = /^(\d+(?:\.\d+)?)%$/.exec(text) ?? [];
  if (percent !== undefined) return Number(percent) <= 100 ? undefined : 'the threshold must be at most 100%';
  return findQuantityError(text) ?? (valueOf(text) > 0 ? undefined : 'the threshold must be greater than 0');
}

/** Returns a threshold's absolute value for a capacity. Percentages use the kubelet's float32 precision. */
export function leastOf({ least }: Threshold, capacity: number): number {
  if (!least.endsWith('%')) return valueOf(least);
  return Math.trunc(capacity * Math.fround(Math.fround(Number(least.slice(0, -1))) / 100));
}

/** Returns the thresholds that are met. Memory comes first, because a machine without it freezes. */
export function shortagesOf(thresholds: readonly Threshold[], observations: Observations): Shortage[] {
  const shortages = thresholds.flatMap((threshold): Shortage[] => {
    const { signal, least } = threshold;
    const seen = observations[signal];
    if (!seen || leastOf(threshold, seen.capacity) <= seen.available) return [];
    const { resource } = SIGNALS[signal];
    const wanted = least.endsWith('%') ? quantityOfBytes(leastOf(threshold, seen.capacity)) : canonicalQuantity(least);
    const isBytes = resource === 'memory' || resource === 'ephemeral-storage';
    const left = isBytes ? quantityOfBytes(seen.available) : quantityOfMilli(seen.available * 1_000);
    const text = `Threshold quantity: ${wanted}, available: ${left}. `;
    return [{ ...threshold, ...SIGNALS[signal], leastAmount: leastOf(threshold, seen.capacity), text }];
  });
  return shortages.sort((a, b) => Number(b.resource === 'memory') - Number(a.resource === 'memory'));
}
