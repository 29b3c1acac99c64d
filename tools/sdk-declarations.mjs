// Writes the declaration files of `troupe/sdk`. They are compiled without Node's types, which users may not have.
import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';

const root = path.resolve(import.meta.dirname, '..');
const [emitted, types] = ['sdk-declarations', 'sdk-package/types'].map((name) => path.join(root, 'build', name));
const tsc = (...args) =>
  execFileSync(
    process.execPath,
    ['node_modules/typescript/bin/tsc', '--ignoreConfig', '--strict', '--module', 'nodenext', ...args],
    {
      cwd: root,
      stdio: 'inherit',
    },
  );

rmSync(types, { recursive: true, force: true });
tsc(
  '--noCheck',
  '--types',
  'node',
  '--declaration',
  '--emitDeclarationOnly',
  '--rootDir',
  '.',
  '--outDir',
  emitted,
  'sdk/index.ts',
);

// Copies only what the public declarations refer to. tsc does not emit those that are sources themselves.
const needed = new Set(['sdk/index.d.ts']);
for (const name of needed) {
  const source = [emitted, root].map((directory) => path.join(directory, name)).find(existsSync);
  for (const [, target] of readFileSync(source, 'utf8').matchAll(/["'](\.[^"']*)\.js["']/g))
    needed.add(path.join(path.dirname(name), `${target}.d.ts`));
  mkdirSync(path.dirname(path.join(types, name)), { recursive: true });
  copyFileSync(source, path.join(types, name));
}
rmSync(emitted, { recursive: true });
tsc('--noEmit', '--lib', 'es2022,dom', '--types', '', path.join(types, 'sdk/index.d.ts'));
