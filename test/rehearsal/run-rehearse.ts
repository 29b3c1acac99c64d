import { runTroupe } from '../harness/troupe-process.js';

interface Result {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs `troupe chaos rehearse`, and resolves whatever its exit code. */
export const runRehearse = (...args: string[]): Promise<Result> =>
  runTroupe(['chaos', 'rehearse', ...args]).then(
    (printed) => ({ code: 0, ...printed }),
    ({ code, stdout, stderr }: Result) => ({ code, stdout, stderr }),
  );
