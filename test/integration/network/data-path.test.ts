/** The data path test on a real kernel, with real obstacles. One cluster serves all of them, because starts are slow. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { ExecutionContext } from 'ava';
import type { Finding } from '../../../schemas/findings/finding.js';
import { requestDataPathReport } from '../../../server/node/data-path-file.js';
import { type IsolatedMachine, onIsolatedMachine } from '../../harness/cluster/isolated-machine.js';
import { runTroupe, type TroupeProcess } from '../../harness/cluster/troupe-process.js';
import { until } from '../../harness/deadlines.js';

const PASSED = 'a test pod reached another pod, a Service, DNS and the API';

async function shell({ owner }: IsolatedMachine, script: string): Promise<string> {
  const [program, ...args] = [...owner.entering!, 'sh', '-c', script];
  return (await promisify(execFile)(program!, args, { env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' } })).stdout;
}

async function doctor(troupe: TroupeProcess, flags = ['--data', troupe.dataDirectory]) {
  const { stdout, code } = await runTroupe(['doctor', '--data-path', '-o', 'json', ...flags], troupe.owner).then(
    (result) => ({ ...result, code: 0 }),
    (error: { stdout: string; code: number }) => error,
  );
  return { code, findings: JSON.parse(stdout) as Finding[] };
}

const conditionOf = (troupe: TroupeProcess) => () =>
  troupe.kubectl.ok(['get', 'nodes', '-o', 'jsonpath={..conditions[?(@.type=="DataPathReady")].status}']);

const foreignTable = (hook: string, body: string): string =>
  `nft 'table inet guard { chain check { type filter hook ${hook} priority 0; ${body}; }; }'`;

/** The interfaces, routes and rules that a test adds. */
const traces = (machine: IsolatedMachine) =>
  shell(
    machine,
    `(ip link; ip route; nft list ruleset) | grep -E 'veth[0-9a-f]{9,}[@ ]|troupe_trace|\\. 8080' || true`,
  );

interface Obstacle {
  readonly create: string;
  readonly finding: RegExp;
}

const obstacles: readonly Obstacle[] = [
  {
    create: foreignTable('input', 'udp dport 53 counter reject'),
    finding:
      /cannot reach DNS \(10\.96\.0\.10:53, connection refused\): the rule `udp dport 53 counter reject.*` in the chain check of the nftables table inet guard/,
  },
  {
    create: foreignTable('forward', 'policy drop'),
    finding:
      /cannot reach another pod \(.*timed out\).*: the policy of the chain check of the nftables table inet guard/,
  },
  {
    create: foreignTable('input', 'iif lo accept; reject'),
    finding: /DNS \(.*\) and the API \(10\.96\.0\.1:443, .*\): the rule `reject.*` in the chain check/,
  },
];

/** Applies the fix that doctor prints, as a user would. */
async function overcome(t: ExecutionContext, machine: IsolatedMachine, troupe: TroupeProcess, obstacle: Obstacle) {
  await shell(machine, obstacle.create);
  const { code, findings } = await doctor(troupe);
  t.is(code, 1);
  t.like(findings, [{ verdict: 'bad', about: 'data path' }]);
  t.regex(findings[0]!.says, obstacle.finding);
  await shell(machine, findings[0]!.mend!);
  const report = await requestDataPathReport(troupe.dataDirectory);
  t.deepEqual(new Set(report?.checks.map(({ outcome }) => outcome)), new Set(['passed']), findings[0]!.mend);
  await shell(machine, 'nft delete table inet guard || true');
}

onIsolatedMachine('doctor names what blocks the data path, and its fix works', async (t, machine) => {
  const troupe = await machine.start({ flags: ['--service-driver', 'nftables'] });
  const { kubectl: k } = troupe;
  await until(conditionOf(troupe), (status) => status === 'True');
  t.true(troupe.output.includes(`The data path test passed: ${PASSED}.`));
  const spec = { podSelector: {}, policyTypes: ['Ingress', 'Egress'] };
  await k.apply({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'deny' }, spec });
  t.regex((await runTroupe(['doctor', '--data', troupe.dataDirectory], troupe.owner)).stdout, /^ok {4}data path: on /m);
  for (const obstacle of obstacles) await overcome(t, machine, troupe, obstacle);
  const { pods } = JSON.parse(readFileSync(path.join(troupe.dataDirectory, 'network.json'), 'utf8'));
  const create = `ip rule add to ${pods} prohibit priority 5000`;
  await overcome(t, machine, troupe, { create, finding: /a routing rule discards the packets for pods/ });
  t.is(await traces(machine), '');
  t.is(await k.ok('get pods -A -o name'), '');
});

onIsolatedMachine(
  'a failure is reported at the start and clears by itself; a killed agent leaves no test pod',
  async (t, machine) => {
    await shell(machine, foreignTable('forward', 'drop'));
    const troupe = await machine.start({ flags: ['--service-driver', 'nftables'] });
    await until(
      () => shell(machine, 'nft list tables'),
      (tables) => tables.includes('troupe_trace'),
    );
    await troupe.crash(async () => {
      // Like all Service rules, that of the test stays until the next start.
      const left = async () => (await traces(machine)).replaceAll(/^.*\. 8080.*\n/gm, '');
      await until(left, (text) => text === '');
    });
    await until(conditionOf(troupe), (status) => status === 'False');
    t.regex(
      troupe.output,
      /^The data path test failed: .* table inet guard drops the packets\.\n {2}Fix: nft insert rule/m,
    );
    await shell(machine, 'nft delete table inet guard');
    await until(conditionOf(troupe), (status) => status === 'True', 60_000);
    t.is(await traces(machine), '');
  },
);
