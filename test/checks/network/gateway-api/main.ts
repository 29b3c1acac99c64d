/**
 * `npm run check -- gateway` builds the Gateway API conformance suite and its echo server, and runs the suite against a
 * Troupe with its own Docker Engine. `-- HTTPRouteWeight` runs one test. Arguments that start with `-` are passed to
 * the suite.
 */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';

const SUITE = 'sigs.k8s.io/gateway-api/conformance';
const buildFolder = path.resolve(import.meta.dirname, '../../../..');
const programs = path.join(buildFolder, 'gateway-api-programs');

const from = 'test/checks/network/gateway-api/suite';
await buildGoProgram({ name: 'gateway-api-programs/conformance', from, isTest: true });
await buildGoProgram({ name: 'gateway-api-programs/echo-basic', from, main: `${SUITE}/echo-basic` });
const flags = process.argv.slice(2).map((arg) => (arg.startsWith('-') ? arg : `-run-test=${arg}`));
const line = [
  path.join(buildFolder, 'tools', 'test-runner', 'run-tests.js'),
  '--timeout=60m',
  'test/checks/network/gateway-api',
];
const env = { ...process.env, TROUPE_GATEWAY_API_PROGRAMS: programs, TROUPE_GATEWAY_API_FLAGS: JSON.stringify(flags) };
execFileSync(process.execPath, line, { stdio: 'inherit', env });
