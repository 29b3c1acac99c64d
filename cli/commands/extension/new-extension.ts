/** `troupe extension new`: starts an extension from one of the examples. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import * as kinds from '../../../sdk/definitions/built-in-kinds.js';
import type { Extension } from '../../../sdk/definitions/extension.js';
import { validateName } from '../../../sdk/manifests/validate-extension.js';
import { commandLine } from '../../../server/process/command-line.js';
import { exampleFile, rootDirectory } from '../../../server/process/installation.js';
import { stderr, stdout } from '../../../server/process/terminal.js';

const EXAMPLES = { operator: 'preview', admission: 'require-owner', scoring: 'cheap-power' };

/** Where the compiler finds the SDK's types. Undefined if the project has its own Troupe. */
function typePaths(): object | undefined {
  const searched = createRequire(path.resolve('tsconfig.json')).resolve.paths('troupe') ?? [];
  if (searched.some((modules) => existsSync(path.join(modules, 'troupe', 'build', 'sdk-package')))) return undefined;
  return { 'troupe/sdk': [path.join(rootDirectory, 'build', 'sdk-package', 'types', 'sdk', 'index.d.ts')] };
}

function compilerSettings(paths: object | undefined): object {
  const compilerOptions = {
    strict: true,
    target: 'es2022',
    module: 'preserve',
    moduleResolution: 'bundler',
    verbatimModuleSyntax: true,
    allowImportingTsExtensions: true,
    noEmit: true,
    paths,
  };
  return { compilerOptions };
}

/** An operator gets its own kind, because two extensions cannot share a CRD. */
function rename(example: string, type: Extension['type'], name: string): string {
  if (type !== 'operator') return example.replace(`  name: '${EXAMPLES[type]}',`, `  name: '${name}',`);
  const kind = name.replaceAll(/(?:^|-+)(.)/g, (_, letter: string) => letter.toUpperCase());
  // It must not collide with what the file imports, or hide a built-in kind from kubectl's users.
  return example.replaceAll(/[Pp]review/g, (word) =>
    word === 'preview' ? name : kind in kinds ? `Custom${kind}` : kind,
  );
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
  writeFileSync(file, rename(example, type, name), { flag: 'wx' });
  const [hasSettings, paths] = [existsSync('tsconfig.json'), typePaths()];
  if (!hasSettings) writeFileSync('tsconfig.json', `${JSON.stringify(compilerSettings(paths), undefined, 2)}\n`);
  else if (paths && !readFileSync('tsconfig.json', 'utf8').includes('troupe/sdk'))
    stderr.line(`For the SDK's types, add to compilerOptions in tsconfig.json: "paths": ${JSON.stringify(paths)}`);
  const next = ['test', 'run', 'deploy'].map((command) => `  ${commandLine('extension', [command, file])}\n`);
  stdout.write(`Created ${file}${hasSettings ? '' : ' and tsconfig.json'}. Try next:\n${next.join('')}`);
}
