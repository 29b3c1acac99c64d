/** Replaces a worker's `troupe run` with the monitor, so that the agent is the machine's only Node.js process. */
import path from 'node:path';
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import { runProgram } from '../../../runtime/programs/run-program.js';
import { parseStallLimitMs } from '../../../server/flags/containment-flags.js';
import { machineIds } from '../../../server/node/machine-facts.js';
import { LEASE_FILE } from '../../../server/node/machine-site.js';
import { OOM_SCORES } from '../../../server/process/oom-scores.js';
import { runFileIn } from '../../../server/process/run-file.js';
import { serverEnvironment } from '../../../server/process/server-environment.js';
import type { FleetDirectory } from '../../state/fleet-directory.js';
import { statusFileIn } from '../../state/process-status.js';
import { writeProcessFiles } from '../launcher.js';
import { LEASE_TOLERANCE_MS } from '../lease-watchdog.js';
import { buildProcessSpecs } from '../process-specs.js';
import { type ProcessSpec, STOP_DEADLINE_MS } from '../supervisor.js';
import { LINK_VARIABLE, type MonitorLink } from './monitor-link.js';
import { monitorInvocation, type MonitorPlan } from './monitor-plan.js';
import { hashSpecs } from './own-agent.js';

/** An agent that is blocked without using the CPU receives no upgrade. A slow disk does not block it for this long. */
const SILENCE_SECONDS_MAX = 300;
/** The test also delays a restart after the pod lease has expired. */
const TEST_DEADLINE_MS = 5_000;
const STALL_LIMIT_FLAG = '--stall-limit=';

/** Never resolves. Rejects with one line, before the agent has started, if the monitor cannot run. */
export async function execMonitor(
  directory: FleetDirectory,
  runtime: string | undefined,
  failures: number,
): Promise<void> {
  const perl = findSystemExecutable('perl');
  if (perl === undefined) throw new Error('perl is not installed');
  const fleet = directory.read();
  const specs = buildProcessSpecs(directory, fleet, [], runtime);
  const link = { pid: process.pid, fleet: path.resolve(directory.file), runtime, specHash: hashSpecs(specs) };
  const plan = planMonitor(fleet.data, specs[0]!, link, failures);
  writeProcessFiles(fleet.data, specs[0]!);
  // A failure after `execve` could no longer be handled.
  const test = monitorInvocation(plan, []);
  await runProgram(perl, test.args, { env: serverEnvironment(test.environment), deadlineMs: TEST_DEADLINE_MS });
  const { args, environment } = monitorInvocation(plan, [
    process.execPath,
    ...process.execArgv,
    ...process.argv.slice(1),
  ]);
  process.execve!(perl, [perl, ...args], serverEnvironment(environment));
}

function planMonitor(data: string, spec: ProcessSpec, link: MonitorLink, failures: number): MonitorPlan {
  const { bootId } = machineIds();
  if (bootId === undefined) throw new Error('the boot ID is unknown');
  const directory = path.join(data, spec.name);
  const stallLimit = spec.args.findLast((arg) => arg.startsWith(STALL_LIMIT_FLAG))?.slice(STALL_LIMIT_FLAG.length);
  return {
    command: ['setpriv', '--pdeathsig', 'TERM', spec.command, ...spec.args, ...(spec.followed?.args ?? [])],
    environment: { ...spec.environment, [LINK_VARIABLE]: JSON.stringify(link) },
    directory,
    oomScore: OOM_SCORES.agent,
    statusFile: statusFileIn(data),
    runFile: runFileIn(path.join(data, 'machine')),
    leaseFile: path.join(directory, LEASE_FILE),
    bootId,
    leaseToleranceMs: LEASE_TOLERANCE_MS,
    stallLimitMs: parseStallLimitMs({ stallLimit }),
    silenceSecondsMax: SILENCE_SECONDS_MAX,
    stopDeadlineMs: STOP_DEADLINE_MS,
    failures,
  };
}
