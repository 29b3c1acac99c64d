/**
 * `npm run check:gateway` builds the Gateway API conformance suite and its echo server, and runs the suite against a
 * Troupe with its own Docker Engine. `-- HTTPRouteWeight` runs one test. Arguments that start with `-` are passed to
 * the suite.
 */
import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readdirSync } from 'node:fs';
import path from 'node:path';

const SUITE = 'sigs.k8s.io/gateway-api/conformance';
const buildFolder = path.resolve(import.meta.dirname, '../../../..');
const programs = path.join(buildFolder, 'gateway-api-programs');

buildSuite(path.join(programs, 'suite'));
const flags = process.argv.slice(2).map((arg) => (arg.startsWith('-') ? arg : `-run-test=${arg}`));
const line = [
  path.join(buildFolder, 'tools', 'test-runner', 'run-tests.js'),
  '--timeout=60m',
  'test/checks/network/gateway-api',
];
const env = { ...process.env, TROUPE_GATEWAY_API_PROGRAMS: programs, TROUPE_GATEWAY_API_FLAGS: JSON.stringify(flags) };
execFileSync(process.execPath, line, { stdio: 'inherit', env });

function buildSuite(folder: string): void {
  const made = [path.join(programs, 'conformance'), path.join(programs, 'echo-basic')] as const;
  if (made.every((program) => existsSync(program))) return;
  mkdirSync(folder, { recursive: true });
  const source = path.resolve(buildFolder, '..', 'test/checks/network/gateway-api/suite');
  for (const file of readdirSync(source)) copyFileSync(path.join(source, file), path.join(folder, file));
  const go = (...args: readonly string[]) =>
    execFileSync('go', args, { cwd: folder, stdio: 'inherit', env: { ...process.env, CGO_ENABLED: '0' } });
  go('mod', 'tidy');
  go('test', '-c', '-o', made[0], '.');
  go('build', '-mod=mod', '-o', made[1], `${SUITE}/echo-basic`);
}
