/** Starts `troupe run` in the background, through systemd if the machine has it. */
import { closeSync, openSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { ForegroundClock, sleep } from '../../runtime/process/clock.js';
import { runProgram } from '../../runtime/programs/run-program.js';
import { startProgram } from '../../runtime/programs/start-program.js';
import { runVisibly } from '../../server/process/debian-install.js';
import { runningCluster } from '../../server/process/run-file.js';
import { installStartScript } from '../versions/start-script.js';
import { hasSystemd } from './machine-plan.js';
import { installMachineUnit, UNIT_NAME } from '../supervisor/machine-unit.js';

/** Resolves with how the supervisor has exited and its last output, or with undefined while it runs. Never rejects. */
export type FindExit = () => Promise<string | undefined>;

const QUERY_MAX_MS = 10_000;
/** On a slow machine, constant queries would delay the start that they wait for. */
const QUERY_PAUSE_MS = 500;

/** `args` begin with `run`. */
export function startSupervisor(data: string, args: readonly string[]): Promise<FindExit> {
  return hasSystemd() ? startUnit(data, args) : Promise.resolve(startDetached(data, args));
}

async function startUnit(data: string, args: readonly string[]): Promise<FindExit> {
  await installMachineUnit(data, args);
  await runVisibly('systemctl', ['enable', '--now', UNIT_NAME]);
  const started = await queryUnit();
  return async () => {
    await sleep(new ForegroundClock(), QUERY_PAUSE_MS);
    const exit = describeUnitExit(started, await queryUnit());
    if (exit === undefined) return undefined;
    const lines = await query('journalctl', ['--unit', UNIT_NAME, '--lines', '20', '--output', 'cat', '--no-pager']);
    return `${exit}: ${lastErrorIn(lines)}`;
  };
}

const queryUnit = (): Promise<string> => query('systemctl', ['show', '--property', 'ActiveState,NRestarts', UNIT_NAME]);

/** Compares two results of `systemctl show`. The unit restarts for ever, so it rarely reaches the state `failed`. */
function describeUnitExit(started: string, current: string): string | undefined {
  const restartsIn = (text: string): number => Number(/^NRestarts=(\d+)$/m.exec(text)?.[1]);
  const hasExited = /^ActiveState=failed$/m.test(current) || restartsIn(current) > restartsIn(started);
  return hasExited ? `${UNIT_NAME} has exited` : undefined;
}

const query = (program: string, args: readonly string[]): Promise<string> =>
  runProgram(program, args, { deadlineMs: QUERY_MAX_MS }).catch(() => '');

function startDetached(data: string, args: readonly string[]): FindExit {
  const [shell, script] = installStartScript(data);
  const file = path.join(data, 'run.log');
  const log = openSync(file, 'a', 0o600);
  const child = startProgram(shell, [script, ...args], { detached: true, stdio: ['ignore', log, log] });
  closeSync(log);
  let exit: string | undefined;
  child.on('error', ({ message }) => (exit = message));
  child.on('exit', (code, signal) => (exit = signal ?? `code ${code}`));
  child.unref();
  return async () => {
    // The supervisor of an interrupted attempt may have been faster.
    if (exit === undefined || runningCluster(path.join(data, 'machine'))) return undefined;
    return `the supervisor has exited (${exit}): ${lastErrorIn(readFileSync(file, 'utf8'))}`;
  };
}

/** Prefers the cause to the lines with which systemd reports the exit and the restart. */
function lastErrorIn(log: string): string {
  const lines = log.trim().split('\n').slice(-20);
  const cause = lines.findLast((line) => /^troupe: |start\.sh: |Failed at step|Error: /.test(line));
  return (cause ?? lines.at(-1))?.replace(/^troupe: /, '') || 'no output';
}
