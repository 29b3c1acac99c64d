/** `npm run check -- logs [PODS]` runs load.test.ts with that many short-lived pods. Further arguments go to ava. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';

const [pods = '1000', ...more] = process.argv.slice(2);
if (!/^[1-9]\d{0,3}$/.test(pods)) {
  process.stderr.write('troupe: this check takes the number of pods (default: 1000)\n');
  process.exit(1);
}
const runner = path.resolve(import.meta.dirname, '../../../..', 'tools', 'test-runner', 'run-tests.js');
const env = { ...process.env, TROUPE_LOG_PODS: pods };
process.exitCode =
  spawnSync(process.execPath, [runner, '--timeout=60m', 'test/checks/observability/logs', ...more], {
    stdio: 'inherit',
    env,
  }).status ?? 1;
