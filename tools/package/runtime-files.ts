/**
 * The runtime files that every Troupe package contains: the bundle, its one native module, and Node. They need neither
 * npm nor a compiler.
 */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';

const run = promisify(execFile);
const bundle = path.join('build', 'bundle');
/** The main entry point, and those of the child process and the threads that it starts. */
const entries = ['main.js', 'root-worker.js', 'lease-worker.js', 'log-worker.js'];
/** troupe.sh looks for Node in this directory. */
const nodeDirectory = path.join('node_modules', 'troupe');
const nativeModule = 'lmdb';
/** Selects the prebuilt native modules for Node-API and glibc. */
const nativeBuilds = 'node_modules/@{lmdb,msgpackr-extract}/*/node.napi.glibc.node';

export interface Source {
  /** A checkout that has been built. */
  readonly root: string;
  readonly version: string;
  /** The modification time of all files, in seconds since the epoch, which makes builds reproducible. */
  readonly seconds: number;
}

/** Reads the version and the commit time of a checkout. */
export async function readSource(root: string): Promise<Source> {
  const { version } = packageJson(root);
  const committed = async () => (await run('git', ['log', '-1', '--format=%ct'], { cwd: root })).stdout;
  const seconds = Number(process.env['SOURCE_DATE_EPOCH'] ?? (await committed().catch(() => '1')));
  return { root, version, seconds };
}

/** Copies the runtime files into an empty directory. */
export async function stageRuntimeFiles({ root }: Source, directory: string): Promise<void> {
  const copy = (name: string) => cpSync(path.join(root, name), path.join(directory, name), { recursive: true });
  const { files, ...rest } = packageJson(root);
  for (const name of files.filter((file) => file !== bundle)) copy(name);
  for (const name of [...usedChunks(root), ...(await moduleFiles(root)), 'LICENSE']) copy(name);
  writeFileSync(
    path.join(directory, 'package.json'),
    `${JSON.stringify({ ...rest, scripts: undefined }, undefined, 2)}\n`,
  );
  await stageNode(directory);
}

const packageJson = (root: string): { version: string; files: readonly string[] } =>
  JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));

/**
 * Returns the chunks reachable from the entry points. The directory may also hold chunks of earlier bundles, for
 * servers that are still running.
 */
function usedChunks(root: string): readonly string[] {
  const used = new Set(entries);
  for (const name of used) {
    const text = readFileSync(path.join(root, bundle, name), 'utf8');
    for (const [, other] of text.matchAll(/["']\.\/([\w.-]+\.js)["']/g))
      if (existsSync(path.join(root, bundle, other!))) used.add(other!);
  }
  return [...used].map((name) => path.join(bundle, name));
}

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
  const natives = globSync(nativeBuilds, { cwd: root });
  const homes = new Set([...loaded, ...natives].map((name) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(name)![0]));
  const about = globSync(
    [...homes].map((home) => `${home}/{package.json,index.js,LICENSE*}`),
    { cwd: root },
  );
  return [...loaded, ...natives, ...about, `node_modules/${nativeModule}/dict`];
}

/** Stripping its symbols makes Node a sixth smaller. */
async function stageNode(directory: string): Promise<void> {
  const target = path.join(directory, nodeDirectory);
  mkdirSync(path.join(target, 'bin'), { recursive: true });
  const node = path.join(target, 'bin', 'node');
  await run('strip', ['-o', node, process.execPath]).catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'ENOENT' ? new Error('strip is not installed: run `apt-get install binutils`') : error;
  });
  const license = path.resolve(process.execPath, '..', '..', 'LICENSE');
  if (existsSync(license)) cpSync(license, path.join(target, 'LICENSE'));
}
