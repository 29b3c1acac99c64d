/** What an agent knows of the monitor that has started it, and how it signals the monitor. */
import { tryParseJson } from '../../../schemas/meta/try-parse-json.js';

export const LINK_VARIABLE = 'TROUPE_MONITOR_LINK';

export interface MonitorLink {
  readonly pid: number;
  /** The absolute path of the fleet file. */
  readonly fleet: string;
  readonly runtime?: string | undefined;
  /** Identifies the arguments and files with which the agent was started. */
  readonly specHash: string;
}

/** Signals need no descriptor, which the agent would lose when it restarts under its own process ID. */
const SIGNALS = { heartbeat: 'SIGURG', restart: 'SIGUSR1', supervise: 'SIGUSR2' } as const;

export type MonitorMessage = keyof typeof SIGNALS;

/** Returns undefined unless this process is the monitor's own child. */
export function findMonitor(): MonitorLink | undefined {
  const link = tryParseJson(process.env[LINK_VARIABLE] ?? '') as MonitorLink | undefined;
  return link?.pid === process.ppid ? link : undefined;
}

/** Does nothing if the monitor has died, in which case the kernel has told this process to stop. */
export function signalMonitor({ pid }: MonitorLink, message: MonitorMessage): void {
  if (process.ppid === pid) process.kill(pid, SIGNALS[message]);
}
