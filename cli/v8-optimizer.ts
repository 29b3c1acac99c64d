/** Connects the optimizer's switch to this process's V8. */
import { setFlagsFromString } from 'node:v8';
import { SystemClock } from '../runtime/process/clock.js';
import { optimizeWhileBusy } from '../runtime/process/optimizer-switch.js';

const COMPILER_FLAG = /^--(no-?)?(opt|maglev|turbofan|max-opt|jitless|lite-mode)(=|$)/;

/** Leaves a process alone whose flags select its compilers, such as a site's agent. V8 cannot start one that it has not set up. */
export function switchOptimizerByLoad(): void {
  const flags = [...process.execArgv, ...(process.env['NODE_OPTIONS']?.split(' ') ?? [])];
  if (flags.some((flag) => COMPILER_FLAG.test(flag.replaceAll('_', '-')))) return;
  const busyMs = (): number => performance.eventLoopUtilization().active;
  optimizeWhileBusy({ busyMs, setRunning }, new SystemClock());
}

function setRunning(isRunning: boolean): void {
  setFlagsFromString(isRunning ? '--maglev --turbofan' : '--no-maglev --no-turbofan');
}
