/**
 * Preloaded into a `troupe` command. It kills the process at the first step that no earlier run has reached: before a
 * file is put in place, and after a program that changes the machine. TROUPE_TEST_STEPS names the file that lists those.
 */
import childProcess from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const journal = process.env['TROUPE_TEST_STEPS']!;
delete process.env['NODE_OPTIONS']; // The supervisor must not inherit it.

function reach(step: string): void {
  if (fs.readFileSync(journal, 'utf8').split('\n').includes(step)) return;
  fs.appendFileSync(journal, `${step}\n`);
  process.kill(process.pid, 'SIGKILL');
}

const { renameSync } = fs;
fs.renameSync = (from, to) => {
  // The keys of all processes are written in the same way.
  reach(`write ${String(to).replace(/\/keys\/\w+\//, '/keys/*/')}`);
  renameSync(from, to);
};

const { spawn } = childProcess;
childProcess.spawn = ((program: string, args: readonly string[], options: childProcess.SpawnOptions) => {
  const child = spawn(program, args, options);
  if (/^(user|group)add$/.test(program)) child.on('exit', () => reach(program));
  if (args.includes('run')) reach('start the supervisor');
  return child;
}) as typeof spawn;

syncBuiltinESMExports();
