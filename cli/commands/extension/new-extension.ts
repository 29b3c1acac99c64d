/** `troupe extension new`: starts an extension from one of the examples. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Extension } from '../../../sdk/definitions/extension.js';
import { validateName } from '../../../sdk/manifests/validate-extension.js';
import { commandLine } from '../../../server/process/command-line.js';
import { exampleFile, rootDirectory } from '../../../server/process/installation.js';

const EXAMPLES = { operator: 'preview', admission: 'require-owner', scoring: 'cheap-power' };

/** The types come from the project's own Troupe if it has one, and otherwise from this installation. */
function compilerSettings(): object {
  const types = path.join(rootDirectory, 'build', 'sdk-package', 'types', 'sdk', 'index.d.ts');
  const isInProject = existsSync(path.join('node_modules', 'troupe', 'build', 'sdk-package'));
  const compilerOptions = {
    strict: true,
    target: 'es2022',
    module: 'preserve',
    moduleResolution: 'bundler',
    verbatimModuleSyntax: true,
    allowImportingTsExtensions: true,
    noEmit: true,
    ...(!isInProject && { paths: { 'troupe/sdk': [types] } }),
  };
  return { compilerOptions };
}

export function createExtension(
  given: string,
  { type }: { readonly type: Extension['type'] },
  directory: string,
): void {
  process.chdir(directory);
  const name = given.replace(/\.ts$/, '');
  validateName(name);
  const file = `${name}.ts`;
  if (existsSync(file)) throw new Error(`${file} already exists: choose another name`);
  const example = readFileSync(exampleFile(path.join('extensions', `${EXAMPLES[type]}.ts`)), 'utf8');
  writeFileSync(file, example.replace(`  name: '${EXAMPLES[type]}',`, `  name: '${name}',`), { flag: 'wx' });
  const hasSettings = existsSync('tsconfig.json');
  if (!hasSettings) writeFileSync('tsconfig.json', `${JSON.stringify(compilerSettings(), undefined, 2)}\n`);
  const next = ['test', 'run', 'deploy'].map((command) => `  ${commandLine('extension', [command, file])}\n`);
  process.stdout.write(`Created ${file}${hasSettings ? '' : ' and tsconfig.json'}. Try next:\n${next.join('')}`);
}
