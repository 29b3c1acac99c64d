/** The rules that keep a node's clients from a former primary, on a real kernel. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { deadlineFor } from '../../harness/deadlines.js';
import { whyNoKernel } from '../../harness/service-model/kernel-node.js';

const why = whyNoKernel();
const script = fileURLToPath(new URL('../../harness/host-network/port-gate-scenario.js', import.meta.url));

(why ? test.skip : test)(
  `requests to a blocked peer are reset, until the block is lifted or expires${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const options = { timeout: deadlineFor(50_000) };
    const { stdout } = await promisify(execFile)('unshare', ['--net', process.execPath, script], options);
    t.deepEqual(JSON.parse(stdout), {
      established: 'ECONNRESET',
      fresh: 'ECONNRESET',
      other: 'answered',
      unblocked: 'answered',
      expired: 'answered',
      hasRules: false,
    });
  },
);
