/** Records the checked-out code as a release. Files that exist are kept, so an interrupted run can be repeated. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { Progress } from '../../../server/process/progress.js';
import { BareLab } from '../../../tools/lab/bare-lab.js';
import { provideRestic } from '../../harness/programs/backup-programs.js';
import { findServer } from '../../harness/lab/check-in-lab.js';
import { root } from '../../harness/source-rules.js';
import { directoryOf, releases } from '../../harness/releases/release.js';
import { ReleaseMachine } from '../../harness/releases/release-machine.js';
import { recorders } from './recorders.js';
import { ReleaseFiles } from './release-files.js';

const [release = ''] = process.argv.slice(2);
const has = (file: string): boolean => existsSync(path.join(directoryOf(release), file));
if (process.getuid?.() !== 0 || !releases.includes(release) || !has('objects.yaml')) {
  process.stderr.write('Create test/released/COMMIT/objects.yaml, then run `record-release COMMIT` as root.\n');
  process.exit(1);
}

const progress = new Progress();
for (const server of ['nats-server', 'redis-server']) {
  const binary = await findServer(server, progress);
  if (path.isAbsolute(binary)) process.env['PATH'] += `:${path.dirname(binary)}`;
}
process.env['PATH'] += `:${path.dirname(await provideRestic())}`;

async function record(file: string): Promise<void> {
  const recorder = recorders[file]!;
  const lab = await BareLab.start({ machines: recorder.length - 1, hasEngine: true, onPowerChange: () => {} });
  try {
    await lab.ready();
    const machines = lab.machines.map((machine) => new ReleaseMachine(machine));
    await recorder(new ReleaseFiles(directoryOf(release)), ...machines);
    progress.print(`Recorded ${file}`);
  } catch (error) {
    progress.print(`Failed to record ${file}: ${(error as Error).message}`);
    process.exitCode = 1;
  } finally {
    await lab.stop();
  }
}

const missing = Object.keys(recorders).filter((file) => !has(file));
await Promise.all(missing.map(record));
if (!has('promises.json')) {
  const env = { ...process.env, TROUPE_RECORD_RELEASE: release };
  execFileSync('npm', ['test', '--', 'test/released/interfaces.test.ts'], { cwd: root, env, stdio: 'inherit' });
}
