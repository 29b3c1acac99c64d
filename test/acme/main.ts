/**
 * `npm run check:acme` builds cert-manager and Pebble, the ACME test server of Let's Encrypt, and runs the test that
 * uses them.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync } from 'node:fs';
import path from 'node:path';

const CERT_MANAGER = 'github.com/cert-manager/cert-manager@v1.11.5';
/**
 * Go modules by binary name. Later versions of cert-manager are not available as a module that builds the controller.
 */
const MODULES = {
  pebble: 'github.com/letsencrypt/pebble/v2@v2.10.3',
  acmesolver: CERT_MANAGER,
  controller: CERT_MANAGER,
};

const buildFolder = path.resolve(import.meta.dirname, '..', '..');
const programs = path.join(buildFolder, 'acme-programs');

mkdirSync(programs, { recursive: true });
for (const [program, module] of Object.entries(MODULES)) {
  const made = path.join(programs, program);
  if (existsSync(made)) continue;
  const { Dir: source } = JSON.parse(go(buildFolder, 'mod', 'download', '-json', module)) as { Dir: string };
  go(source, 'build', '-ldflags', '-s -w', '-o', made, `./cmd/${program}`);
  if (module === CERT_MANAGER)
    cpSync(path.join(source, 'deploy', 'crds'), path.join(programs, 'crds'), { recursive: true });
}
const line = [path.join(buildFolder, 'tools', 'test-runner', 'run-tests.js'), '--timeout=10m', 'test/acme'];
execFileSync(process.execPath, line, { stdio: 'inherit', env: { ...process.env, TROUPE_ACME_PROGRAMS: programs } });

/** Throws with the command's output on failure. */
function go(cwd: string, ...args: readonly string[]): string {
  const env = { ...process.env, CGO_ENABLED: '0' };
  return execFileSync('go', args, { cwd, env, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
}
