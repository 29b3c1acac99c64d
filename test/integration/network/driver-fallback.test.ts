/** The choice between IPVS and nftables on a real kernel. Without IPVS, run it with `npm run check -- ipvs FILE`. */
import { execFile } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import { hasIpvs } from '../../../node-agent/network/services/ipvs/ipvs-support.js';
import { deadlineFor } from '../../harness/deadlines.js';
import { whyNoKernel } from '../../harness/service-model/kernel-node.js';
import { newDataDirectory } from '../../harness/cluster/troupe-process.js';

const why = whyNoKernel() ?? (findSystemExecutable('ipvsadm') && (await hasIpvs()) ? undefined : 'no IPVS');
const withIpvs = why ? test.skip : test;
const program = fileURLToPath(new URL('../../harness/host-network/new-node-network.js', import.meta.url));

/** IPVS gets packets through the input hook with the Service's address. nftables has translated it by then. */
const SCRIPT = `ip link set lo up
nft 'table inet guard { chain check { type filter hook input priority 0; ip daddr 10.96.0.0/12 drop; }; }'
"$@"
ip rule
cat /proc/net/ip_vs`;

withIpvs(`a new node uses nftables if a firewall blocks only IPVS${why ? ` (skipped: ${why})` : ''}`, async (t) => {
  const data = newDataDirectory();
  t.teardown(() => rmSync(data, { recursive: true }));
  const args = ['--net', 'sh', '-ec', SCRIPT, 'sh', process.execPath, program, data];
  const env = { ...process.env, PATH: '/usr/sbin:/usr/bin:/sbin:/bin' };
  const { stdout } = await promisify(execFile)('unshare', args, { env, timeout: deadlineFor(90_000) });
  t.log(stdout);
  t.regex(stdout, /^With IPVS, a test pod could not reach a Service and the API .*, so this node uses nftables/m);
  t.regex(stdout, /^The data path test passed: a test pod reached another pod, a Service and the API/m);
  t.notRegex(stdout, /fwmark|^(TCP|UDP) /m, "IPVS's routing rules and virtual servers are removed");
  t.like(JSON.parse(readFileSync(path.join(data, 'network.json'), 'utf8')), { driver: 'nftables' });
});
