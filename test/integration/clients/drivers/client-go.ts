/** Tests client-go, which kubectl, Helm and operators are built on. Skipped without a Go version that can build it. */
import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';
import test from 'ava';
import { deadlineFor } from '../../../harness/deadlines.js';
import { onCluster } from '../../../harness/cluster/on-cluster.js';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';

const run = promisify(execFile);
const [, minor] = /go1\.(\d+)/.exec(spawnSync('go', ['version'], { encoding: 'utf8' }).stdout ?? '') ?? [];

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
    const client = {
      name: 'client-go-program',
      from: 'test/integration/clients/drivers/go-program',
      isUnoptimized: true,
    };
    const program = await buildGoProgram(client, { step: (_title, build) => build() });
    const { stdout } = await run(program, [troupe.kubeconfig, namespace], { timeout: deadlineFor(60_000) });
    t.is(stdout, expected);
  });
} else test.skip('client-go (skipped: no Go ≥ 1.27)', () => undefined);
