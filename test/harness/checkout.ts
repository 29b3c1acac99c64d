/** Checks out and builds another commit of this repository in a temporary directory. */
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

/** The root directory of the running build. */
export const ownRoot = fileURLToPath(new URL('../../../', import.meta.url));

/** Returns the root of another build. `from` is a commit, or the directory of a checkout that is already built. */
export const buildOf = (from: string, say: (text: string) => void): string =>
  existsSync(path.join(from, 'build')) ? path.resolve(from) : checkOut(from, say);

/** The directory is deleted at exit. Throws if the commit does not exist or does not build. */
function checkOut(commit: string, say: (text: string) => void): string {
  const hash = resolveCommit(commit);
  const root = mkdtempSync(path.join(tmpdir(), 'troupe-beside-'));
  process.once('exit', () => rmSync(root, { recursive: true, force: true }));
  execFileSync('tar', ['-x', '-C', root], { input: git('archive', hash) });
  shareModules(root);
  say(`building ${hash.slice(0, 7)}`);
  execFileSync(process.execPath, [path.join(root, 'cli', 'bootstrap.cjs'), 'build'], { stdio: ['ignore', 2, 2] });
  return root;
}

function resolveCommit(commit: string): string {
  const args = ['rev-parse', '--quiet', '--verify', '--end-of-options', `${commit}^{commit}`];
  const { status, stdout, error } = spawnSync('git', args, {
    cwd: ownRoot,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 2],
  });
  if (error) throw error;
  if (status !== 0) throw new Error(`${commit} is neither a commit of this repository nor a built checkout`);
  return stdout.trim();
}

/** Why a package is a dependency does not affect what is installed. A build without its own Node.js uses this one. */
function packagesOf(root: string): Set<string> {
  const { packages } = JSON.parse(readFileSync(path.join(root, 'package-lock.json'), 'utf8'));
  const entries = Object.entries<{ readonly integrity?: string; readonly bin?: { readonly node?: string } }>(packages);
  const needed = entries.filter(([, { integrity, bin }]) => integrity !== undefined && bin?.node === undefined);
  return new Set(needed.map(([location, { integrity }]) => `${location} ${integrity}`));
}

/** Uses hard links, or copies across file systems. A build with other dependencies installs its own. */
function shareModules(root: string): void {
  const own = packagesOf(ownRoot);
  if (![...packagesOf(root)].every((one) => own.has(one)) || !existsSync(path.join(ownRoot, 'node_modules'))) return;
  const from = path.join(ownRoot, 'node_modules');
  const copy = (how: string) => execFileSync('cp', [how, from, root], { stdio: 'ignore' });
  try {
    copy('-al');
  } catch {
    copy('-a');
  }
  // The other build may rewrite these files, which would change ours through a hard link.
  for (const name of ['.troupe-installed', '.package-lock.json']) {
    const file = path.join(root, 'node_modules', name);
    rmSync(file, { force: true });
    if (existsSync(path.join(from, name))) copyFileSync(path.join(from, name), file);
  }
  // Marks them as installed, because a test's network namespace reaches no registry.
  const state = createHash('sha1')
    .update(readFileSync(path.join(root, 'package-lock.json')))
    .digest('hex');
  writeFileSync(path.join(root, 'node_modules', '.troupe-installed'), state);
}

function git(...args: string[]): Buffer {
  return execFileSync('git', args, { cwd: ownRoot, maxBuffer: 2 ** 30, stdio: ['ignore', 'pipe', 2] });
}
