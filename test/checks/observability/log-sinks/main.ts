/**
 * `npm run check -- log-sinks` installs OpenSearch from conda-forge, builds the OpenTelemetry Collector if Go is
 * present, and runs the tests that use them. Further arguments go to ava.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';
import { hasGo } from '../../../harness/programs/go-modules.js';

const buildDirectory = path.resolve(import.meta.dirname, '../../../..');
const opensearch = path.join(buildDirectory, 'opensearch');
const collector = path.join(buildDirectory, 'otel-collector');

if (!existsSync(path.join(opensearch, 'bin', 'opensearch'))) {
  execFileSync('micromamba', ['create', '-y', '-p', opensearch, '-c', 'conda-forge', 'opensearch=3.5.0'], {
    stdio: 'inherit',
  });
}
if (!existsSync(collector) && hasGo())
  await buildGoProgram({ name: 'otel-collector', from: 'test/checks/observability/log-sinks/collector' });
const env = {
  ...process.env,
  TROUPE_OPENSEARCH: opensearch,
  ...(existsSync(collector) && { TROUPE_OTEL_COLLECTOR: collector }),
};
const runner = path.join(buildDirectory, 'tools', 'test-runner', 'run-tests.js');
const line = [runner, '--timeout=20m', ...process.argv.slice(2), 'test/checks/observability/log-sinks'];
process.exitCode = spawnSync(process.execPath, line, { stdio: 'inherit', env }).status ?? 1;
