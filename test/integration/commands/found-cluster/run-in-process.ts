/** Runs command lines in this process, as cli/main.ts does. Starting a process for each would take most of an hour. */
import type { Command } from 'commander';
import { runHelm } from '../../../../cli/commands/helm/main.js';
import { k } from '../../../../cli/commands/k/main.js';
import { createProgram } from '../../../../cli/create-program.js';

export interface Result {
  readonly code: number;
  readonly output: string;
}

const programs = new Map<string, Command>();

/** Thrown in place of `process.exit`. */
class Exit extends Error {}

// Some commands exit from a callback, after their action has ended.
process.on('uncaughtException', (error) => {
  if (!(error instanceof Exit)) throw error;
});

async function dispatch([word = '', ...rest]: readonly string[]): Promise<void> {
  if (word === 'k') process.exitCode = await k(rest);
  else if (word === 'helm') await runHelm(rest);
  else {
    if (!programs.has(word)) programs.set(word, await createProgram(word));
    await programs.get(word)!.parseAsync([word, ...rest], { from: 'user' });
  }
}

/** Takes over this process's output and exit for good. */
export async function runInProcess(words: readonly string[]): Promise<Result> {
  let output = '';
  for (const stream of [process.stdout, process.stderr]) {
    stream.removeAllListeners('error');
    stream.write = (text: unknown, done?: unknown): boolean => {
      output += String(text);
      if (typeof done === 'function') done();
      return true;
    };
  }
  process.removeAllListeners('SIGTERM').removeAllListeners('SIGINT');
  process.exitCode = 0;
  process.exit = (code) => {
    process.exitCode = code ?? process.exitCode;
    throw new Exit();
  };
  process.execve = (_file, _args, env) => {
    output += `KUBECONFIG=${env?.['KUBECONFIG']}`;
    throw new Exit();
  };
  try {
    await dispatch(words);
  } catch (error) {
    if (!(error instanceof Exit)) return { code: 1, output: `${output}${(error as Error).message}` };
  }
  return { code: Number(process.exitCode), output };
}
