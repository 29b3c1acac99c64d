/**
 * `npm run check -- migrator` builds Knative's storage version migrator, and runs its test against one process and
 * against several over NATS and Redis.
 */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { Progress } from '../../../../server/process/progress.js';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';
import { root } from '../../../harness/source-rules.js';

const DIRECTORY = 'test/checks/api/migrator';
const SOURCE = 'knative.dev/pkg/apiextensions/storageversion/cmd/migrate';

const progress = new Progress();
const program = await buildGoProgram(
  { name: 'knative-migrator', from: DIRECTORY, main: SOURCE, kubernetesLibraries: { except: [] } },
  progress,
);

const runner = path.join(root, 'build', 'tools', 'test-runner', 'run-tests.js');
for (const setting of ['embedded', 'cluster']) {
  progress.print(`Migrating in the ${setting} setting`);
  const env = { ...process.env, TROUPE_MIGRATOR: program, TROUPE_TEST_SETTING: setting };
  const { status } = spawnSync(process.execPath, [runner, DIRECTORY], { stdio: 'inherit', env });
  if (status !== 0) process.exitCode = 1;
}
