/** `npm run check -- acme` builds cert-manager and Pebble, and runs the test that uses them. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { findHelm } from '../../../../features/helm/runner/find-helm.js';
import { Progress } from '../../../../server/process/progress.js';
import { buildPrograms } from '../../../harness/programs/acme-programs.js';

const helm = await findHelm();
if ('reason' in helm) throw new Error(helm.reason);
const env = { ...process.env, TROUPE_ACME_PROGRAMS: await buildPrograms(helm.path, new Progress()) };
const runner = path.resolve(import.meta.dirname, '../../../..', 'tools', 'test-runner', 'run-tests.js');
const { status } = spawnSync(process.execPath, [runner, '--timeout=15m', 'test/checks/network/acme'], {
  stdio: 'inherit',
  env,
});
process.exitCode = status ?? 1;
