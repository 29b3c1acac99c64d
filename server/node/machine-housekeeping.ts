/**
 * Configures the agent's housekeeping. It follows the kubelet, with laxer limits under `troupe up`, where the machine
 * is often the user's own.
 */
import type { LoadHousekeeping } from '../../node-agent/node/lazy-housekeeping.js';
import type { HousekeepingOptions } from '../../node-agent/housekeeping/node-housekeeping.js';
import { type Threshold, parseThresholds } from '../../node-agent/housekeeping/thresholds.js';
import { evictionDefaults } from '../flags/eviction-defaults.js';
import type { Progress } from '../process/progress.js';

/** A laptop's disk is often nearly full. */
const LAPTOP_FREE_BYTES = { least: 2 * 1024 ** 3, enough: 3 * 1024 ** 3 };

export const defaultThresholds = (isControlPlane = false): readonly Threshold[] =>
  parseThresholds(evictionDefaults[isControlPlane ? 'up' : 'node']);

export interface HousekeepingContext {
  readonly dataDirectory: string;
  readonly isControlPlane?: boolean;
  readonly progress: Pick<Progress, 'print'>;
}

/** The housekeeping code is loaded lazily. */
export function createHousekeeping(
  { dataDirectory, isControlPlane, progress }: HousekeepingContext,
  more: Pick<HousekeepingOptions, 'thresholds' | 'shutdownSeconds' | 'isEngineElsewhere'>,
): LoadHousekeeping {
  const images = { highPercent: 85, lowPercent: 80, ...(isControlPlane && { freeBytes: LAPTOP_FREE_BYTES }) };
  const print = progress.print.bind(progress);
  return async (agent) => {
    const { NodeHousekeeping } = await import('../../node-agent/housekeeping/node-housekeeping.js');
    return new NodeHousekeeping({ dataDirectory, images, print, ...more }, agent);
  };
}
