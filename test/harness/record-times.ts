/** Records what a test file cost, in the table that `npm test` names in TROUPE_TEST_TIMES. */
import { appendFileSync, readFileSync } from 'node:fs';
import { cpus } from 'node:os';

/** The unit of the times in /proc. */
const TICKS_PER_SECOND = 100;

/** Includes, on Linux, the descendants that have exited. Containers and detached servers are no descendants. */
export function usedCpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  const ownSeconds = (user + system) / 1e6;
  if (process.platform !== 'linux') return ownSeconds;
  const fieldsAfterName = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ');
  const [childUserTicks, childSystemTicks] = fieldsAfterName.slice(13, 15);
  return ownSeconds + (Number(childUserTicks) + Number(childSystemTicks)) / TICKS_PER_SECOND;
}

/** The mean of all processors, since the machine started. */
function machineIdleSeconds(): number {
  const processors = cpus();
  return processors.reduce((sum, { times }) => sum + times.idle, 0) / processors.length / 1_000;
}

export function recordTimesAtExit(fileUrl: string): void {
  const table = process.env['TROUPE_TEST_TIMES'];
  if (table === undefined) return;
  delete process.env['TROUPE_TEST_TIMES']; // The files and processes that this one starts are part of its line.
  const idleBeforeSeconds = machineIdleSeconds();
  process.once('exit', () => {
    const seconds = process.uptime();
    const idlePercent = (100 * (machineIdleSeconds() - idleBeforeSeconds)) / seconds;
    const file = fileUrl.slice(fileUrl.lastIndexOf('/build/test/') + '/build/'.length);
    const columns = [seconds.toFixed(1), usedCpuSeconds().toFixed(1), idlePercent.toFixed(0), file];
    appendFileSync(table, `${columns.join('\t')}\n`);
  });
}
