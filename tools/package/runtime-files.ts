/**
 * The runtime files that every Troupe package contains: the bundle, its one native module, and Node. They need neither
 * npm nor a compiler.
 */
import { execFile } from 'node:child_process';
import { cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { bundleFiles } from '../../server/process/bundle-files.js';
import { packageDirectoriesOf } from '../licenses/components.js';
import { writeNotices } from '../licenses/notices.js';
import { runtimeComponents } from './runtime-components.js';
import { stageLinuxBinaries } from './linux-binaries.js';
import { PACKAGED_NODE_DIRECTORY } from './packaged-node.js';
import type { Architecture } from './architecture.js';

const run = promisify(execFile);
const bundle = path.join('build', 'bundle');
const nodeFile = path.join(PACKAGED_NODE_DIRECTORY, 'bin', 'node');
const nativeModule = 'lmdb';

export interface Source {
  /** A checkout that has been built. */
  readonly root: string;
  readonly version: string;
  /** The architecture of the machines that will run the package. */
  readonly architecture: Architecture;
  /** The modification time of all files, in seconds since the epoch, which makes builds reproducible. */
  readonly seconds: number;
}

/** Reads the version and the commit time of a checkout. */
export async function readSource(root: string, architecture: Architecture): Promise<Source> {
  const { version } = packageJson(root);
  const committed = async () => (await run('git', ['log', '-1', '--format=%ct'], { cwd: root })).stdout;
  const seconds = Number(process.env['SOURCE_DATE_EPOCH'] ?? (await committed().catch(() => '1')));
  return { root, version, architecture, seconds };
}

/** Copies the runtime files into an empty directory. */
export async function stageRuntimeFiles({ root, architecture }: Source, directory: string): Promise<void> {
  const copy = (name: string) => cpSync(path.join(root, name), path.join(directory, name), { recursive: true });
  const { files, ...rest } = packageJson(root);
  for (const name of files.filter((file) => file !== bundle)) copy(name);
  for (const name of [...bundleFiles(root), ...(await moduleFiles(root)), 'LICENSE']) copy(name);
  writeFileSync(
    path.join(directory, 'package.json'),
    `${JSON.stringify({ ...rest, scripts: undefined }, undefined, 2)}\n`,
  );
  await stageLinuxBinaries(root, architecture.cpu, directory);
  writeNotices(root, 'troupe', directory, runtimeComponents(root, directory));
  if (architecture.cpu === process.arch) await strip(path.join(directory, nodeFile));
}

const packageJson = (root: string): { version: string; files: readonly string[] } =>
  JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));

/**
 * Uses esbuild to find the files of lmdb and its dependencies that are actually loaded: a tenth of what npm installs.
 */
async function moduleFiles(root: string): Promise<readonly string[]> {
  const { metafile } = await build({
    entryPoints: [nativeModule],
    absWorkingDir: root,
    bundle: true,
    write: false,
    metafile: true,
    platform: 'node',
    format: 'esm',
  });
  const loaded = Object.keys(metafile.inputs).filter((name) => name.startsWith('node_modules'));
  const about = globSync(
    packageDirectoriesOf(loaded).map((home) => `${home}/{package.json,index.js,LICENSE*,NOTICE*}`),
    { cwd: root },
  );
  return [...loaded, ...about, `node_modules/${nativeModule}/dict`];
}

/** Removing its symbols makes Node a sixth smaller. binutils can do that only for this machine's architecture. */
async function strip(node: string): Promise<void> {
  await run('strip', [node]).catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'ENOENT' ? new Error('strip is not installed: install the package binutils') : error;
  });
}
