/** Downloads the Go modules of the client-go test program, which is later compiled without internet access. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { onPath } from '../../server/dependencies/inspect-dependency.js';
import type { Progress } from '../../server/process/progress.js';

const run = promisify(execFile);

/** Does nothing without Go. A failed download is reported, and the program's test then fails. */
export async function fetchGoModules(root: string, progress: Progress): Promise<void> {
  if (!onPath('go')) return;
  const cwd = path.join(root, 'test/integration/clients/drivers/go-program');
  await run('go', ['mod', 'download'], { cwd }).catch((error: { stderr?: string }) =>
    progress.print(`The modules of the test program on client-go can't be fetched: ${error.stderr?.trim()}`),
  );
}
