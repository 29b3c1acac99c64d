/** Builds third-party programs from Go modules. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync } from 'node:fs';
import path from 'node:path';
import { root } from './source-rules.js';

/**
 * Returns undefined without Go. `folder` is the module, whose go.sum is not committed. The first build takes minutes.
 */
export function goProgram(
  name: string,
  folder: string,
  source = '.',
  flags: readonly string[] = [],
): string | undefined {
  try {
    execFileSync('go', ['version']);
  } catch {
    return undefined;
  }
  const program = path.join(root, 'build', name);
  const module = `${program}.mod`;
  mkdirSync(path.dirname(program), { recursive: true });
  const cwd = path.join(root, folder);
  copyFileSync(path.join(cwd, 'go.mod'), module);
  const env = { ...process.env, CGO_ENABLED: '0' };
  execFileSync('go', ['build', '-mod=mod', `-modfile=${module}`, ...flags, '-o', program, source], {
    cwd,
    env,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return program;
}
