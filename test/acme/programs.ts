/** Builds Pebble, the ACME test server of Let's Encrypt, and the catalogue's version of cert-manager. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { findAddon } from '../../cli/commands/addon/catalogue.js';
import { goModuleDirectory } from '../harness/go-program.js';
import { root } from '../harness/source-rules.js';

const CERT_MANAGER = 'github.com/cert-manager/cert-manager';
const PEBBLE = 'github.com/letsencrypt/pebble/v2@v2.10.3';
/** Without optimization, the build is faster. */
const BUILD = ['build', '-trimpath', '-gcflags=all=-N -l -dwarf=false', '-ldflags=-s -w'];

function go(cwd: string, ...args: readonly string[]): void {
  execFileSync('go', args, { cwd, env: { ...process.env, CGO_ENABLED: '0' }, stdio: 'inherit' });
}

/** Returns a directory with `pebble`, `cert-manager` and the chart's archive. All of a user's checkouts share it. */
export function buildPrograms(helm: string): string {
  const { version } = findAddon('cert-manager');
  const launcher = readFileSync(path.join(root, 'test', 'acme', 'launcher', 'main.go'));
  const key = createHash('sha256').update(launcher).update(PEBBLE).digest('hex').slice(0, 12);
  const cache = path.join(process.env['XDG_CACHE_HOME'] || path.join(homedir(), '.cache'), 'troupe-acme');
  const directory = path.join(cache, `${version}-${key}`);
  if (existsSync(directory)) return directory;
  mkdirSync(cache, { recursive: true });
  const work = mkdtempSync(`${directory}.`);
  try {
    const source = goModuleDirectory(`${CERT_MANAGER}@${version}`);
    for (const name of ['go.mod', 'go.sum'])
      writeFileSync(path.join(work, name), readFileSync(path.join(source, name)));
    writeFileSync(path.join(work, 'main.go'), launcher);
    // Like cert-manager's own binaries, the launcher needs a path below the module to import its internal packages.
    go(work, 'mod', 'edit', `-module=${CERT_MANAGER}/launcher`, `-require=${CERT_MANAGER}@${version}`);
    go(work, ...BUILD, '-mod=mod', '-o', 'cert-manager', '.');
    go(goModuleDirectory(PEBBLE), ...BUILD, '-o', path.join(work, 'pebble'), './cmd/pebble');
    const chart = path.join(source, 'deploy', 'charts', 'cert-manager');
    execFileSync(helm, ['package', chart, '--version', version, '--app-version', version, '--destination', work]);
    if (!existsSync(directory)) renameSync(work, directory);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
  return directory;
}
