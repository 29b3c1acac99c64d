/** `--node-monitor-grace-period`, as in kube-controller-manager, for every command that runs controllers. */
import type { Command } from 'commander';
import { durationMs } from '../process/durations.js';

export interface NodeGraceFlag {
  readonly nodeMonitorGracePeriod?: string | undefined;
}

/** Agents send a heartbeat every five seconds. */
const GRACE_MIN_MS = 10_000;

export const withNodeGrace = (command: Command): Command =>
  command.option(
    '--node-monitor-grace-period <duration>',
    'Time without a heartbeat before a node becomes NotReady, e.g. 5m on unreliable links (default: 20s)',
  );

/** Returns undefined for the default. Throws a one-line Error for an invalid value. */
export function parseNodeGraceMs({ nodeMonitorGracePeriod: period }: NodeGraceFlag): number | undefined {
  const graceMs = period === undefined ? undefined : durationMs(period);
  if (graceMs === undefined || graceMs >= GRACE_MIN_MS) return graceMs;
  throw new Error(
    `--node-monitor-grace-period ${period} is too short: nodes send a heartbeat every 5s, so use at least 10s`,
  );
}
