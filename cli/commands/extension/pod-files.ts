/** Collects the files of an extension's pod: the runner, and the extension's own code. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import type { build } from 'esbuild';
import type { Workload } from '../../../sdk/manifests/workload-manifests.js';
import { type LoadedExtension, SDK_SPECIFIER } from '../../../sdk/process/load-extension.js';
import { rootDirectory } from '../../../server/process/installation.js';

/** The limit of a ConfigMap. */
const BYTES_MAX = 1_024 * 1_024;
const RUNNER = 'runner.mjs';

/** esbuild is a native program of 10 MB, which only extensions that import packages need. */
async function bundle(entry: string, dependencies: ReadonlySet<string>): Promise<Map<string, string>> {
  let esbuild: { build: typeof build };
  try {
    esbuild = createRequire(entry)('esbuild');
  } catch {
    throw new Error(
      `${path.basename(entry)} uses ${[...dependencies].join(', ')}, so it has to be bundled: run \`npm install --save-dev esbuild\` in its project`,
    );
  }
  const { outputFiles } = await esbuild
    .build({
      entryPoints: [entry],
      bundle: true,
      write: false,
      format: 'esm',
      platform: 'node',
      target: 'node26',
      minify: true,
      keepNames: true,
      external: [SDK_SPECIFIER],
      logLevel: 'silent',
      // Bundled CommonJS packages call `require`, which an ES module has to create.
      banner: { js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);" },
    })
    .catch((error: Error) => {
      throw new Error(`failed to bundle ${path.basename(entry)}: ${error.message.split('\n').slice(0, 2).join(' ')}`);
    });
  return new Map([['bundle.mjs', outputFiles[0]!.text]]);
}

/** Keeps the files' relative positions, so that their imports still resolve. */
function relativeToCommonDirectory(modules: ReadonlyMap<string, string>): Map<string, string> {
  const files = [...modules.keys()];
  let directory = path.dirname(files[0]!);
  while (files.some((file) => path.relative(directory, file).startsWith('../'))) directory = path.dirname(directory);
  return new Map([...modules].map(([file, text]) => [path.relative(directory, file), text]));
}

export type PodFiles = Pick<Workload, 'files' | 'command'>;

export async function collectPodFiles(loaded: LoadedExtension): Promise<PodFiles> {
  const { modules, dependencies } = loaded;
  const [entry] = modules.keys();
  const own = dependencies.size > 0 ? await bundle(entry!, dependencies) : relativeToCommonDirectory(modules);
  const files = new Map([[RUNNER, readFileSync(path.join(rootDirectory, 'build', 'sdk-package', RUNNER), 'utf8')]]);
  for (const [name, text] of own) files.set(`src/${name}`, text);
  const bytes = [...files.values()].reduce((sum, text) => sum + Buffer.byteLength(text), 0);
  if (bytes > BYTES_MAX)
    throw new Error(
      `the extension has ${Math.ceil(bytes / 1_024)} KiB of code, but its ConfigMap holds ${BYTES_MAX / 1_024} KiB: import fewer or smaller packages`,
    );
  return { files, command: [...files.keys()].slice(0, 2) };
}
