/**
 * Connects the optimizer's switch to this process's V8. The compile cache depends on V8's flags, so a feature that is
 * first used while the optimizer is off loads without it.
 */
import { SystemClock } from '../../runtime/process/clock.js';
import { optimizeWhileBusy, type WorkTime } from '../../runtime/process/optimizer-switch.js';

const COMPILER_FLAG = /^--(no-?)?(opt|maglev|turbofan|max-opt|jitless|lite-mode)(=|$)/;

let checkLoad: (() => void) | undefined;

/** Does nothing if flags select the compilers, as for a site's agent, because V8 cannot start one that it has not set up. */
export function switchOptimizerByLoad(): void {
  const flags = [...process.execArgv, ...(process.env['NODE_OPTIONS']?.split(' ') ?? [])];
  if (flags.some((flag) => COMPILER_FLAG.test(flag.replaceAll('_', '-')))) return;
  checkLoad = optimizeWhileBusy({ readWorkTime, setRunning }, new SystemClock());
}

/** For work that is so long that it keeps the switch's timer from running. */
export function checkOptimizerLoad(): void {
  checkLoad?.();
}

function readWorkTime(): WorkTime {
  const { user, system } = process.cpuUsage();
  return { eventLoopMs: performance.eventLoopUtilization().active, cpuMs: (user + system) / 1_000 };
}

function setRunning(isRunning: boolean): void {
  const flags = isRunning ? '--maglev --turbofan' : '--no-maglev --no-turbofan';
  process.getBuiltinModule('node:v8').setFlagsFromString(flags);
}
