/** What HAProxy does with requests for an endpoint whose machine has died, on a real kernel. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { deadlineFor } from '../../harness/deadlines.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { whyNoKernel } from '../../harness/service-model/kernel-node.js';

const found = findServer('haproxy');
const why = found.binary === undefined ? found.why : whyNoKernel();
const script = fileURLToPath(new URL('../../harness/host-network/dead-endpoint-scenario.js', import.meta.url));

(why ? test.skip : test)(
  `requests leave a dead endpoint, a POST is not repeated, and a false alarm cuts nothing${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const line = ['--net', process.execPath, script, found.binary!];
    const { stdout } = await promisify(execFile)('unshare', line, { timeout: deadlineFor() });
    t.deepEqual(JSON.parse(stdout), {
      idleConnections: ['told', 'survivor', 'survivor', 'closed'],
      newConnections: ['survivor', 'survivor'],
      falseAlarm: 'echo',
      stickySessions: ['told', 'survivor', 'told', 'victim'],
    });
  },
);
