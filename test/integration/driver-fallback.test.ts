/** The choice between IPVS and nftables on a real kernel. Without IPVS, run it with `npm run check:ipvs -- FILE`. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { findExecutable } from '../../node-agent/network/executables.js';
import { hasIpvs } from '../../node-agent/network/services/ipvs/ipvs-support.js';
import { onIsolatedMachine } from '../harness/isolated-machine.js';
import { until } from '../harness/kubectl-session.js';

const TITLE = 'a new node uses nftables if a firewall blocks only IPVS';
/** IPVS gets packets through the input hook with the Service's address. nftables has translated it by then. */
const OBSTACLE =
  'table inet guard { chain check { type filter hook input priority 0; ip daddr 10.96.0.0/12 meta l4proto tcp drop; }; }';

if (!findExecutable('ipvsadm') || !(await hasIpvs())) test.skip(`${TITLE} (skipped: no IPVS)`, () => {});
else
  onIsolatedMachine(TITLE, async (t, machine) => {
    const [enter, ...args] = machine.owner.entering!;
    execFileSync(enter!, [...args, findExecutable('nft')!, OBSTACLE]);
    const troupe = await machine.start();
    const output = await until(
      async () => troupe.output,
      (text) => /The data path test (passed|failed)/.test(text),
      90_000,
    );
    t.log(output);
    t.regex(
      output,
      /^With IPVS, a test pod could not reach a Service and the API \(.*inet guard.*\), so this node uses nftables/m,
    );
    t.regex(output, /^The data path test passed/m);
    t.like(JSON.parse(readFileSync(path.join(troupe.dataDirectory, 'network.json'), 'utf8')), { driver: 'nftables' });
    t.notRegex(await machine.ip('rule'), /fwmark/);
    t.notRegex(execFileSync(enter!, [...args, 'cat', '/proc/net/ip_vs']).toString(), /^(TCP|UDP)/m);
  });
