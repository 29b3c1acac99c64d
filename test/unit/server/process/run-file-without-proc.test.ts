/** macOS has no /proc. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { runningClusters } from '../../../../server/process/running-clusters.js';
import { runningCluster, writeRunFile } from '../../../../server/process/run-file.js';
import { skipIf } from '../../../harness/skip-if.js';

const withPs = skipIf(fs.existsSync('/bin/ps') ? undefined : 'needs /bin/ps'); // Debian's minimal images lack procps.

withPs('without /proc, a running cluster is found, and a process that has reused its PID is not', (t) => {
  const directory = fs.mkdtempSync(path.join(tmpdir(), 'troupe-test-'));
  t.teardown(() => fs.rmSync(directory, { recursive: true }));
  const { readFileSync } = fs;
  const withoutProc = (file: string, options: never) =>
    readFileSync(file.replace(/^\/proc/, `${directory}/proc`), options);
  Object.assign(fs, { readFileSync: withoutProc });
  syncBuiltinESMExports();
  Object.defineProperty(process, 'platform', { value: 'darwin' });
  t.teardown(() => void Object.assign(fs, { readFileSync }));

  writeRunFile(directory, { url: 'https://127.0.0.1:6443', runtime: 'docker' });
  const [found] = runningClusters(path.join(directory, 'proc'), [directory]);
  t.is(found?.run.pid, process.pid);
  fs.writeFileSync(
    path.join(directory, 'run.json'),
    JSON.stringify({ ...found?.run, startTicks: 'Thu Jan  1 00:00:00 1970' }),
  );
  t.is(runningCluster(directory), undefined);
});
