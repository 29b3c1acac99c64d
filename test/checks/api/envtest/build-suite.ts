/** Builds the test binary of a Go package once for each state of go.mod. */
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Progress } from '../../../../server/process/progress.js';
import { root } from '../../../harness/source-rules.js';
import { cachedDirectory } from '../../../harness/platforms/debian-root.js';

export interface BuiltSuite {
  readonly binary: string;
  /** The package's directory in Go's module cache. Its tests read files from there. */
  readonly directory: string;
}

async function go(cwd: string, args: readonly string[]): Promise<string> {
  return (await promisify(execFile)('go', args, { cwd, env: { ...process.env, CGO_ENABLED: '0' } })).stdout.trim();
}

export async function buildSuite(name: string, source: string, progress: Progress): Promise<BuiltSuite> {
  const module = readFileSync(path.join(root, 'test/checks/api/envtest/go.mod'));
  const cache = await cachedDirectory(`envtest-${name}-${hash('sha1', module).slice(0, 8)}`, async (into) => {
    writeFileSync(path.join(into, 'go.mod'), module);
    const flags = ['-c', '-mod=mod', '-vet=off', '-ldflags=-s -w', '-o', 'suite.test'];
    await progress.step(`Building the tests of ${source}`, () => go(into, ['test', ...flags, source]));
  });
  // Downloads the module again if Go's cache has been cleaned.
  const directory = await go(cache, ['list', '-mod=mod', '-find', '-f', '{{.Dir}}', source]);
  return { binary: path.join(cache, 'suite.test'), directory };
}
