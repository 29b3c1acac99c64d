/** Writes the `--cluster-program` that runs main.ts. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { shellWord } from '../../../../../schemas/text/shell-word.js';
import { Progress } from '../../../../../server/process/progress.js';
import { findKubernetes } from '../../../../harness/programs/kubernetes/programs.js';
import { DIRECTORY } from '../write-json.js';

/**
 * Returns the flags with which a sweep runs one case on Kubernetes. Its scenario must not delete a custom object,
 * because the garbage collector there takes up to 30 s to learn of a new type.
 */
export async function caseOnKubernetes(id: string): Promise<string[]> {
  const kubernetes = await findKubernetes(undefined, new Progress());
  if (!kubernetes) throw new Error("Kubernetes' programs need Debian and micromamba");
  const words = [process.execPath, fileURLToPath(new URL('main.js', import.meta.url)), kubernetes.path];
  const program = path.join(DIRECTORY, 'kubernetes.sh');
  mkdirSync(DIRECTORY, { recursive: true });
  writeFileSync(program, `#!/bin/sh\nexec ${words.map(shellWord).join(' ')}\n`, { mode: 0o755 });
  return ['--cluster-program', program, '--case', id];
}
