/** The monitor's input, and the arguments and variables with which Perl runs it. Pure. */
import { perlArguments } from '../../../runtime/programs/perl-script.js';
import { sources } from './perl/sources.mjs';

export interface MonitorPlan {
  /** The agent's command line, further variables, working directory and `oom_score_adj`. */
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly directory: string;
  readonly oomScore: number;
  /** Receives the agent's `ProcessStatus`. */
  readonly statusFile: string;
  /** Is removed when the monitor is stopped. */
  readonly runFile: string;
  readonly leaseFile: string;
  readonly bootId: string;
  readonly leaseToleranceMs: number;
  /** The CPU time that the agent may use without a heartbeat, or 0 to ignore its heartbeats. */
  readonly stallLimitMs: number;
  readonly silenceSecondsMax: number;
  readonly stopDeadlineMs: number;
  /** Is returned in the `AgentExit`. */
  readonly failures: number;
}

export interface MonitorInvocation {
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

const LOADER = 'eval delete $ENV{TROUPE_MONITOR}; die $@';

/**
 * The monitor executes `next` after the agent has exited. If `next` is empty, it only tests itself. Nothing else is on
 * its command line, because `troupe status` of every release finds a running machine by the words of `troupe run`.
 */
export function monitorInvocation(plan: MonitorPlan, next: readonly string[]): MonitorInvocation {
  const { command, environment, ...values } = plan;
  const fields = [
    ...Object.entries(values).flat(),
    ...command.flatMap((word) => ['command', word]),
    ...Object.entries(environment).flatMap(([name, value]) => ['environment', `${name}=${value}`]),
  ];
  const encoded = Buffer.from(fields.join('\0')).toString('hex'); // A variable cannot contain a null byte.
  return {
    args: perlArguments(LOADER, next),
    environment: { TROUPE_MONITOR: sources['monitor.pl'], TROUPE_MONITOR_PLAN: encoded },
  };
}
