import { readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../source-rules.js';
import { runTroupe } from './troupe-process.js';

/** Node's arguments, as for users. Only the bundle has the simulator's thread. */
export const program = [
  ...readFileSync(path.join(root, 'cli', 'node-flags'), 'utf8')
    .trim()
    .split(' '),
  path.join(root, 'build', 'bundle', 'main.js'),
];

interface Result {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs `troupe chaos rehearse`, and resolves whatever its exit code. */
export const runRehearse = (...args: string[]): Promise<Result> =>
  runTroupe(['chaos', 'rehearse', ...args], { program }).then(
    (printed) => ({ code: 0, ...printed }),
    ({ code, stdout, stderr }: Result) => ({ code, stdout, stderr }),
  );
