/** The faults of a distributed cluster on one machine, from the command to a stand-in for its supervisor. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { ExecutionContext } from 'ava';
import { connectNatsBus } from '../../../bus/nats-bus.js';
import { apiChaosSupervisorSubject } from '../../../bus/subjects.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { SystemTurn } from '../../../runtime/process/turn.js';
import type { ActivePartFault, PartFault, PartReport } from '../../../schemas/messages/supervisor.js';
import { ClusterProcesses, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';
import { until } from '../../harness/deadlines.js';
import { skipIf } from '../../harness/skip-if.js';

const test = skipIf(whyNoCluster());
const REPLY_GRACE_MS = 250;

const PARTS: readonly PartReport[] = [
  { kind: 'nats', name: 'nats', state: 'running', restarts: 0 },
  { kind: 'host', name: 'host-1', state: 'running', restarts: 0 },
  { kind: 'gateway', name: 'gateway', state: 'running', restarts: 0 },
  { kind: 'node', name: 'node-1', state: 'running', restarts: 0, site: 'store' },
  { kind: 'node', name: 'node-2', state: 'powered-off', restarts: 0 },
];

/** It records faults. Only the gateway is really killed, and started again. */
async function startSupervisor(t: ExecutionContext, { nats, gateway }: ClusterProcesses) {
  const ports = { clock: new SystemClock(), random: new SystemRandom(), turn: new SystemTurn() };
  const identity = { role: 'host', name: 'supervisor' } as const;
  const bus = await connectNatsBus({ servers: [nats.url], ...ports, cluster: 'troupe', identity });
  t.teardown(() => bus.close());
  const state = { received: [] as PartFault[], faults: [] as ActivePartFault[] };
  const inject = (fault: PartFault): void => {
    state.received.push(fault);
    if (fault.action !== 'kill') state.faults.push({ ...fault, leftMs: fault.forMs });
    if (fault.kind !== 'gateway') return;
    setTimeout(() => void gateway.stop('SIGKILL').then(() => gateway.start()), REPLY_GRACE_MS);
  };
  bus.serve(apiChaosSupervisorSubject, async ({ method, message }) => {
    if (method === 'describe') return { parts: PARTS, faults: state.faults };
    if (method === 'inject') inject(message as PartFault);
    else state.faults = [];
    return { isDone: true, what: `supervisor: ${method}` };
  });
  return state;
}

test('faults reach the supervisor if there is one, and an experiment outlasts its own kill of the gateway', async (t) => {
  const nodeFlags = ['--name', 'node-1', '--exact-name']; // As the supervisor names its agents.
  const cluster = await ClusterProcesses.start({ hosts: 1, flags: ['--allow-chaos'], nodeFlags });
  t.teardown(() => cluster.stop());
  const chaos = (line: string) =>
    runTroupe(['chaos', ...line.split(' '), '--kubeconfig', cluster.kubeconfig]).then(
      ({ stdout }) => stdout,
      ({ stdout, stderr }: { stdout: string; stderr: string }) => `${stderr}${stdout}`,
    );
  /** Processes have only a second to answer, so a command may have to be repeated on a busy machine. */
  const prints = async (line: string, expected: RegExp) =>
    t.regex(
      await until(
        () => chaos(line),
        (text) => expected.test(text),
      ),
      expected,
    );
  await prints('kill nats', /^troupe: .*needs the supervisor.*troupe up --hosts 3.*\n$/);

  const supervisor = await startSupervisor(t, cluster);
  await prints('cut-off node --for 1m', /name the node: choose from node-1, node-2/);
  for (const line of ['kill host', 'kill agent/*', 'cut-off site/store --for 1m'])
    await prints(line, /supervisor: inject/);
  t.deepEqual(supervisor.received.splice(0), [
    { action: 'kill', kind: 'host', name: 'host-1' },
    { action: 'kill', kind: 'node', name: 'node-1' },
    { action: 'cut-off', kind: 'site', name: 'store', forMs: 60_000 },
  ]);
  await prints('status', /^host +host-1 [^]*^site\/store +cut-off +1m$/m);
  await prints('calm', /supervisor: calm/);

  const file = path.join(cluster.dataDirectory, 'plan.json');
  const faults = ['kill gateway', 'power-off node -l kubernetes.io/hostname=node-1 --for 10m', 'kill nats'];
  const steadyState = [{ condition: 'node/node-1', type: 'Ready', timeout: '1m' }];
  writeFileSync(
    file,
    JSON.stringify({ for: '0s', calm: '5m', steadyState, steps: faults.map((one) => ({ do: one })) }),
  );
  t.regex(await chaos(`run ${file}`), /^passed$/m);
  t.deepEqual(
    supervisor.received.map(({ action, name }) => `${action} ${name}`),
    ['kill gateway', 'power-off node-1', 'kill nats'],
  );
  t.deepEqual(supervisor.faults, []);
});
