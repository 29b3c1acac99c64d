/** Tests client-go, which kubectl, Helm and operators are built on. Skipped without a Go version that can build it. */
import { execFile, spawnSync } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { deadlineFor } from '../../../harness/deadlines.js';
import { onCluster } from '../../../harness/cluster/on-cluster.js';
import { root } from '../../../harness/source-rules.js';

const run = promisify(execFile);
const [, minor] = /go1\.(\d+)/.exec(spawnSync('go', ['version'], { encoding: 'utf8' }).stdout ?? '') ?? [];
const program = path.join(root, 'build', 'test/integration/clients/go-program');

const expected = `add before red
add after blue
update after green
delete before red
streamed lists: 1
pages: 1 1
metadata: after PartialObjectMetadata
error: configmaps "after" already exists
`;

if (Number(minor) >= 24) {
  const check = await onCluster();
  check('a client-go program writes, watches and lists', async (t, { namespace, troupe }) => {
    await run('go', ['build', '-o', program, '.'], {
      cwd: path.join(root, 'test/integration/clients/drivers/go-program'),
    });
    const { stdout } = await run(program, [troupe.kubeconfig, namespace], { timeout: deadlineFor(60_000) });
    t.is(stdout, expected);
  });
} else test.skip('client-go (skipped: no Go ≥ 1.24)', () => undefined);
