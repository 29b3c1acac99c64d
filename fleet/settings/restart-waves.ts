/** The workers of a site restart their agents in two waves, so that one of them can always hold the site's address. */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { MachineRecord } from '../../schemas/fleet/machine-record.js';
import type { FleetDirectory } from '../state/fleet-directory.js';

/** Longer than an agent takes to restart, and shorter than a former public endpoint stays open. */
export const SECOND_WAVE_MS = 25_000;

/** The names of every second worker of each site. */
export function secondWaveOf(machines: readonly MachineRecord[]): ReadonlySet<string> {
  const inSites = machines.filter(({ site }) => site !== undefined);
  const sites = [...Map.groupBy(inSites, ({ site }) => site).values()];
  const names = sites.map((own) => own.map(({ name }) => name).sort());
  return new Set(names.flatMap((own) => own.filter((_, index) => index % 2 === 1)));
}

/** Resolves when this machine may apply a change that the control plane has just sent to all workers. */
export async function waitForWave(
  directory: Pick<FleetDirectory, 'readSettings'>,
  clock: Clock,
  signal?: AbortSignal,
): Promise<void> {
  if (directory.readSettings().isSecondWave) await sleep(clock, SECOND_WAVE_MS, signal);
}
