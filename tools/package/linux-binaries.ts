/** Provides Node.js and the native modules for Linux on either architecture. */
import { cpSync, existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { type Cpu, PACKAGED_NODE_DIRECTORY, PACKAGED_NODE_INTEGRITY, PACKAGED_NODE_VERSION } from './packaged-node.js';
import { withNpmPackage } from './with-npm-package.js';

interface LockedPackage {
  readonly version: string;
  readonly integrity: string;
}

const NODE_FILES = ['bin/node', 'LICENSE'];
const MODULE_FILES = ['package.json', 'index.js', 'node.napi.glibc.node'];

/**
 * Writes Node.js and the native modules for glibc into `directory`/node_modules. `root` is a checkout. Idempotent.
 * Rejects with one line if a download fails or does not have the pinned hash.
 */
export async function stageLinuxBinaries(root: string, cpu: Cpu, directory: string): Promise<void> {
  await stageNode(root, cpu, directory);
  await stageNativeModule(root, `@lmdb/lmdb-linux-${cpu}`, directory);
  await stageNativeModule(root, `@msgpackr-extract/msgpackr-extract-linux-${cpu}`, directory);
}

function stageNode(root: string, cpu: Cpu, directory: string): Promise<void> {
  const node = { name: `node-linux-${cpu}`, version: PACKAGED_NODE_VERSION, integrity: PACKAGED_NODE_INTEGRITY[cpu] };
  const target = path.join(directory, PACKAGED_NODE_DIRECTORY);
  return withNpmPackage(node, root, (source) => copyFiles(NODE_FILES, source, target));
}

/** npm installs only the modules of this machine. The others are downloaded. */
async function stageNativeModule(root: string, name: string, directory: string): Promise<void> {
  const copyFrom = (source: string) => copyFiles(MODULE_FILES, source, path.join(directory, 'node_modules', name));
  const installed = path.join(root, 'node_modules', name);
  if (MODULE_FILES.every((file) => existsSync(path.join(installed, file)))) copyFrom(installed);
  else await withNpmPackage({ name, ...lockedPackage(root, name) }, root, copyFrom);
}

function copyFiles(files: readonly string[], source: string, target: string): void {
  for (const file of files) cpSync(path.join(source, file), path.join(target, file));
}

function lockedPackage(root: string, location: string): LockedPackage {
  const file = path.join(root, 'package-lock.json');
  const locked: LockedPackage | undefined = JSON.parse(readFileSync(file, 'utf8')).packages[`node_modules/${location}`];
  if (!locked) throw new Error(`cannot download ${location}, because ${file} does not list it`);
  return locked;
}
