/** Builds the test binary of a Go package. */
import path from 'node:path';
import type { Progress } from '../../../../server/process/progress.js';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';
import { runGo } from '../../../harness/programs/go-modules.js';
import { root } from '../../../harness/source-rules.js';

const MODULE = 'test/checks/api/envtest';

export interface BuiltSuite {
  readonly binary: string;
  /** The package's directory in Go's module cache. Its tests read files from there. */
  readonly directory: string;
}

export async function buildSuite(name: string, source: string, progress: Progress): Promise<BuiltSuite> {
  const binary = await buildGoProgram({ name: `envtest/${name}`, from: MODULE, main: source, isTest: true }, progress);
  const list = ['list', '-mod=mod', `-modfile=${binary}.mod`, '-find', '-f', '{{.Dir}}', source];
  return { binary, directory: (await runGo(path.join(root, MODULE), list)).trim() };
}
