/**
 * Configures the agent's housekeeping. It follows the kubelet, with laxer limits under `troupe up`, where the machine
 * is often the user's own.
 */
import type { OpenCare } from '../../node-agent/node/late-care.js';
import type { UpkeepOptions } from '../../node-agent/housekeeping/machine-upkeep.js';
import { type Threshold, thresholdsIn } from '../../node-agent/housekeeping/thresholds.js';
import type { DockerAddress } from '../../node-agent/containers/docker-address.js';
import { evictionDefaults } from '../flags/eviction-defaults.js';
import { logRootsOf } from './log-roots.js';
import type { Progress } from '../process/progress.js';

/** A laptop's disk is often nearly full. */
const LAPTOP_FREE_BYTES = { least: 2 * 1024 ** 3, enough: 3 * 1024 ** 3 };

export const defaultThresholds = (isControlPlane = false): readonly Threshold[] =>
  thresholdsIn(evictionDefaults[isControlPlane ? 'up' : 'node']);

export interface HousekeepingContext {
  readonly dataFolder: string;
  readonly isControlPlane?: boolean;
  readonly progress: Pick<Progress, 'say'>;
}

/** The housekeeping code is loaded lazily. */
export function createHousekeeping(
  docker: DockerAddress,
  { dataFolder, isControlPlane, progress }: HousekeepingContext,
  more: Pick<UpkeepOptions, 'thresholds' | 'shutdownSeconds'>,
): OpenCare {
  const images = { highPercent: 85, lowPercent: 80, ...(isControlPlane && { freeBytes: LAPTOP_FREE_BYTES }) };
  const logs = { roots: logRootsOf(docker, dataFolder), say: progress.say.bind(progress) };
  return async (agent) => {
    const { MachineUpkeep } = await import('../../node-agent/housekeeping/machine-upkeep.js');
    return new MachineUpkeep({ dataFolder, images, logs, ...more }, agent);
  };
}
