/** Downloads one package with npm, and so with the user's registry, proxy and cache. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);
const DOWNLOAD_MS = 600_000;

/** As in package-lock.json. */
interface PinnedPackage {
  readonly name: string;
  readonly version: string;
  readonly integrity: string;
}

/**
 * Calls `use` with a temporary directory that has the package's files. `cwd` selects the project whose .npmrc applies.
 * Rejects with one line if the download fails or does not have the pinned hash.
 */
export async function withNpmPackage(
  { name, version, integrity }: PinnedPackage,
  cwd: string,
  use: (directory: string) => void,
): Promise<void> {
  const temporary = mkdtempSync(path.join(tmpdir(), 'troupe-download-'));
  try {
    const options = ['--ignore-scripts', '--no-dry-run', '--prefer-offline', '--loglevel=error'];
    await run('npm', ['pack', `${name}@${version}`, '--pack-destination', temporary, ...options], {
      cwd,
      timeout: DOWNLOAD_MS,
    }).catch(({ stderr, message }: Error & { stderr?: string }) => {
      throw new Error(`failed to download ${name}@${version} with npm: ${(stderr?.trim() || message).split('\n')[0]}`);
    });
    const archive = path.join(temporary, readdirSync(temporary)[0]!);
    if (`sha512-${createHash('sha512').update(readFileSync(archive)).digest('base64')}` !== integrity)
      throw new Error(`${name}@${version} from npm's registry does not have the pinned hash`);
    const unpacked = path.join(temporary, 'unpacked');
    mkdirSync(unpacked);
    await run('tar', ['-xzf', archive, '--strip-components=1', '--no-same-owner', '-C', unpacked]);
    use(unpacked);
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}
