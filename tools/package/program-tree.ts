/** The files that Troupe runs from, as each of its packages has them: the bundle, its one native module, and Node. Nothing there needs npm or a compiler. */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';

const run = promisify(execFile);
const bundle = path.join('build', 'bundle');
/** What starts, and what it starts as a process of its own. */
const entries = ['main.js', 'root-worker.js'];
/** troupe.sh looks for it there. */
const nodeFolder = path.join('node_modules', 'troupe');
const nativeModule = 'lmdb';
/** Of the builds that come with native modules, the one for Node's stable interface and Debian's C library. */
const nativeBuilds = 'node_modules/@{lmdb,msgpackr-extract}/*/node.napi.glibc.node';

export interface Source {
  /** A checkout that is built. */
  readonly root: string;
  readonly version: string;
  /** Seconds since 1970, which all files have as their time: the same source makes the same bytes. */
  readonly seconds: number;
}

/** Throws one line where something is missing. */
export async function sourceIn(root: string): Promise<Source> {
  const { version } = packageJson(root);
  const committed = async () => (await run('git', ['log', '-1', '--format=%ct'], { cwd: root })).stdout;
  const seconds = Number(process.env['SOURCE_DATE_EPOCH'] ?? (await committed().catch(() => '1')));
  return { root, version, seconds };
}

/** Fills an empty folder. */
export async function layProgram({ root }: Source, folder: string): Promise<void> {
  const copy = (name: string) => cpSync(path.join(root, name), path.join(folder, name), { recursive: true });
  const { files, ...rest } = packageJson(root);
  for (const name of files.filter((one) => one !== bundle)) copy(name);
  for (const name of [...usedChunks(root), ...(await moduleFiles(root)), 'LICENSE']) copy(name);
  writeFileSync(
    path.join(folder, 'package.json'),
    `${JSON.stringify({ ...rest, scripts: undefined }, undefined, 2)}\n`,
  );
  await layNode(folder);
}

const packageJson = (root: string): { version: string; files: readonly string[] } =>
  JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));

/** The folder may hold those of earlier bundles, too, for servers that still run. */
function usedChunks(root: string): readonly string[] {
  const used = new Set(entries);
  for (const name of used) {
    const text = readFileSync(path.join(root, bundle, name), 'utf8');
    for (const [, other] of text.matchAll(/["']\.\/([\w.-]+\.js)["']/g))
      if (existsSync(path.join(root, bundle, other!))) used.add(other!);
  }
  return [...used].map((name) => path.join(bundle, name));
}

/** esbuild knows which files of lmdb and of what that needs are ever loaded: a tenth of what npm installs. */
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

/** Without its symbols Node is a sixth smaller. */
async function layNode(folder: string): Promise<void> {
  const target = path.join(folder, nodeFolder);
  mkdirSync(path.join(target, 'bin'), { recursive: true });
  const node = path.join(target, 'bin', 'node');
  await run('strip', ['-o', node, process.execPath]).catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'ENOENT' ? new Error('strip is missing: apt-get install binutils') : error;
  });
  const license = path.resolve(process.execPath, '..', '..', 'LICENSE');
  if (existsSync(license)) cpSync(license, path.join(target, 'LICENSE'));
}
