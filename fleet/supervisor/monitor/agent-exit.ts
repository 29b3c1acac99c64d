/** What the monitor tells `troupe run` about the agent's last run, and whether the next one is monitored too. */
import { constants } from 'node:os';

const EXIT_VARIABLE = 'TROUPE_AGENT_EXIT';
/** An agent that fails this often in a row may be unable to receive the upgrade that fixes it. */
const FAILURES_MAX = 3;
/** A run of this length ends a series of failures. It leaves time to download a part of an upgrade. */
const STABLE_RUN_SECONDS = 600;

export interface AgentExit {
  /**
   * - `exited`: the agent exited by itself, or was killed because of its pod lease.
   * - `restart`: the agent requested a restart.
   * - `supervise`: the agent requested the supervisor, it stopped responding, or the monitor failed.
   */
  readonly cause: string;
  /** The exit code or signal. */
  readonly status: string;
  /** The failures in a row, including this run. */
  readonly failures: number;
}

/** Returns undefined unless this process was the monitor before. Removes the variable, so that no child inherits it. */
export function takeAgentExit(environment: NodeJS.ProcessEnv): AgentExit | undefined {
  const text = environment[EXIT_VARIABLE];
  delete environment[EXIT_VARIABLE];
  if (text === undefined) return undefined;
  const [cause = '', waitStatus, seconds, failuresBefore] = text.split(' ');
  const earlier = Number(seconds) >= STABLE_RUN_SECONDS ? 0 : Number(failuresBefore);
  return { cause, status: describeWaitStatus(Number(waitStatus)), failures: earlier + (cause === 'exited' ? 1 : 0) };
}

export function mayMonitorAgain({ cause, failures }: AgentExit): boolean {
  return (cause === 'exited' || cause === 'restart') && failures < FAILURES_MAX;
}

function describeWaitStatus(waitStatus: number): string {
  const signal = waitStatus & 0x7f;
  if (signal === 0) return `code ${waitStatus >> 8}`;
  return Object.entries(constants.signals).find(([, number]) => number === signal)?.[0] ?? `signal ${signal}`;
}
