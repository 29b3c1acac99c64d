/** Programs of others, made from Go modules. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync } from 'node:fs';
import path from 'node:path';
import { root } from './source-rules.js';

/** Undefined where there is no Go. `folder`: its module; its sums aren't kept, as nothing but this needs them. The first time takes minutes. */
export function goProgram(name: string, folder: string, source = '.'): string | undefined {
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
  execFileSync('go', ['build', '-mod=mod', `-modfile=${module}`, '-o', program, source], {
    cwd,
    env,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return program;
}
