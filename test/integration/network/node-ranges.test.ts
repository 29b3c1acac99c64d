/** A node whose pod CIDRs change, on a real kernel. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import { deadlineFor } from '../../harness/deadlines.js';
import type { GivenRange, MachineFacts } from '../../harness/host-network/given-ranges.js';
import { whyNoKernel } from '../../harness/service-model/kernel-node.js';

const why = whyNoKernel() ?? (findSystemExecutable('iptables') ? undefined : 'no iptables');
const withKernel = why ? test.skip : test;
const script = fileURLToPath(new URL('../../harness/host-network/given-ranges.js', import.meta.url));

async function machineAfterEach(directory: string, given: readonly GivenRange[]): Promise<readonly MachineFacts[]> {
  const args = ['--net', process.execPath, script, JSON.stringify(given), directory];
  const { stdout } = await promisify(execFile)('unshare', args, { timeout: deadlineFor(60_000) });
  return stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as MachineFacts);
}

withKernel(
  `a node has only its latest pod CIDRs once no network conflicts, and keeps IPv4 if IPv6 is off${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const directory = mkdtempSync(path.join(tmpdir(), 'troupe-ranges-'));
    t.teardown(() => rmSync(directory, { recursive: true }));
    const both = { range: '10.208.3.0/24', range6: 'fd01:2:3::ad0:300/120' };
    const [first, withoutIpv6, second] = await machineAfterEach(directory, [
      { ...both, isInTheWay: true },
      { ...both, isIpv6Off: true },
      { range: '10.208.4.0/24' },
    ]);
    t.deepEqual(first, {
      addresses: ['10.208.3.1', '10.208.3.255', 'fd01:2:3::ad0:301', 'fd01:2:3::ad0:3ff'],
      passing: [both.range, both.range6],
      said: [
        'The pod network is unavailable: the Service CIDR 10.96.0.0/12 overlaps a network of this machine (10.100.0.0/16 at near). Change the addresses of that network, or create a new cluster with another --service-cidr.',
      ],
    });
    t.deepEqual(withoutIpv6, { addresses: ['10.208.3.1', '10.208.3.255'], passing: [both.range], said: [] });
    t.deepEqual(second, { addresses: ['10.208.4.1', '10.208.4.255'], passing: ['10.208.4.0/24'], said: [] });
  },
);
