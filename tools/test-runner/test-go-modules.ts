/** The modules of the test program on client-go, which is compiled in the tests' own network, without the internet. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { onPath } from '../../server/node/docker-engine.js';
import type { Progress } from '../../server/process/progress.js';

const run = promisify(execFile);

/** Nothing happens where there is no Go. What can't be fetched is said, and the program's test then fails on it. */
export async function fetchGoModules(root: string, progress: Progress): Promise<void> {
  if (!onPath('go')) return;
  const cwd = path.join(root, 'test', 'conformance', 'clients', 'go-program');
  await run('go', ['mod', 'download'], { cwd }).catch((error: { stderr?: string }) =>
    progress.say(`The modules of the test program on client-go can't be fetched: ${error.stderr?.trim()}`),
  );
}
