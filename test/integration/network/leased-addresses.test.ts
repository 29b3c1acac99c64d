/** Leased IP addresses, which have an owner and an expiry, on a real kernel. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { deadlineFor } from '../../harness/deadlines.js';
import { whyNoKernel } from '../../harness/service-model/kernel-node.js';

const why = whyNoKernel();
const withKernel = why ? test.skip : test;
const script = fileURLToPath(new URL('../../harness/host-network/leased-address-scenario.js', import.meta.url));

withKernel(
  `an address is acquired only within its lease, announced to neighbours, and removed on release or expiry${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const { stdout } = await promisify(execFile)('unshare', ['--net', process.execPath, script], {
      timeout: deadlineFor(50_000),
    });
    t.deepEqual(JSON.parse(stdout), {
      late: [false, false],
      inTime: [true, true],
      isNeighbourTold: true,
      isThereAfterGivingBack: false,
      elsewhere: 'Error: failed to add the virtual IP 10.250.9.9: 19',
      briefly: [true, true],
    });
  },
);

withKernel(
  `another device with a held address is found, and the machine's own second interface is not${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const scenario = fileURLToPath(new URL('../../harness/host-network/address-conflict-scenario.js', import.meta.url));
    const { stdout } = await promisify(execFile)('unshare', ['--net', process.execPath, scenario], {
      timeout: deadlineFor(50_000),
    });
    t.deepEqual(JSON.parse(stdout), { contested: '02:00:00:00:00:01' });
  },
);
