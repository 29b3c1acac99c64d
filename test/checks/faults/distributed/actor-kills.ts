/**
 * Kills a random actor of any kind every two seconds, during rollouts and under load. The application must not notice,
 * and the agents must not grow.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Pod } from '../../../../schemas/meta/object.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { until } from '../../../harness/deadlines.js';
import type { Platform } from '../../../harness/platforms/platform.js';
import { startUserMachine, type User, type UserMachine } from '../../../harness/platforms/user-machine.js';
import { apply, readItems, WEB_URL, webApplication } from './user-steps.js';

const SECONDS = Number(process.env['TROUPE_KILL_SECONDS'] ?? 600);
const NODES = ['node-1', 'node-2', 'node-3'];
const REPLICAS = 6;
/** Taken in turn, because a uniform choice would mostly hit the many controllers. */
const TARGETS = [
  'node-agent/*',
  '*-controller',
  'node-link/*',
  'node-agent/*',
  'auctioneer/main',
  'bidder/*',
  '*',
  'deployments.apps/default/web',
  'node-agent/*',
  'nodes/node-1',
];
/** Connections come and go. A leak of one descriptor for each kill would be 30 in the second half. */
const DESCRIPTORS_SLACK = 8;
const MEMORY_GROWTH_MAX = 1.15;

interface AgentUse {
  readonly descriptors: number;
  readonly kilobytes: number;
}

export const platform: Platform = {
  summary: `a random actor killed every two seconds, for ${SECONDS} s`,
  async run(context) {
    const { progress } = context;
    const machine = await startUserMachine(context, 'linux');
    const { user } = machine;
    await progress.step('Starting the cluster and its clients', () => startApplication(user));
    const starts = await watchStarts(machine);
    const samples: AgentUse[][] = [];
    let rollouts = 0;
    let isRunning = true;
    const experiment = user.troupe('chaos', 'run', writePlan(user)).finally(() => (isRunning = false));
    experiment.catch(() => {}); // It is awaited below.
    while (isRunning) {
      await user.troupe('k', 'rollout', 'restart', 'deployment/web');
      await user.troupe('k', 'rollout', 'status', 'deployment/web');
      samples.push(await measureAgents(machine));
      progress.print(
        `rollout ${++rollouts}; the agents' descriptors and kB: ${samples
          .at(-1)!
          .map((use) => Object.values(use).join('/'))
          .join(', ')}`,
      );
    }
    const report = await experiment;
    process.stdout.write(report);
    assert.match(report, /^passed$/m);
    context.note(`${rollouts} rollouts; ${await countRequests(user)} requests from pods, none failed`);
    assert.deepEqual(starts.repeated(), []);
    context.note(`${await countAgentKills(user)} kills of agents`);
    assertNoGrowth(samples);
  },
};

async function startApplication(user: User): Promise<void> {
  await user.troupe('up', '--hosts', '3', '--nodes', String(NODES.length), '--detach');
  await apply(user, webApplication(REPLICAS));
  const backend = { service: { name: 'web', port: { number: 80 } } };
  await apply(user, {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: 'web' },
    spec: { defaultBackend: backend },
  });
  await user.troupe('k', 'rollout', 'status', 'deployment/web');
  for (const node of NODES) await apply(user, clientOn(node));
  const hasAnswers = (logs: readonly string[]): boolean => logs.every((log) => log.includes('ok'));
  await until(() => readClientLogs(user).catch(() => ['']), hasAnswers, 120_000);
}

/** Requests go through cluster DNS and the Service, and through the node's ingress proxy. It counts from its first answers. */
function clientOn(node: string): object {
  const script = `get() { timeout 5 wget -qO- "$1" 2>&1 | grep -q '^web-'; }
until get http://web/ && get http://$NODE_IP:8080/; do sleep 0.2; done
while sleep 0.1; do for url in http://web/ http://$NODE_IP:8080/; do get $url && echo ok || echo "$(date) failed: $url"; done; done`;
  const env = [{ name: 'NODE_IP', valueFrom: { fieldRef: { fieldPath: 'status.hostIP' } } }];
  const spec = {
    nodeName: node,
    containers: [{ name: 'client', image: TEST_IMAGE, command: ['sh', '-c', script], env }],
  };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name: `client-${node}`, labels: { app: 'client' } }, spec };
}

const readClientLogs = (user: User): Promise<string[]> =>
  Promise.all(NODES.map((node) => user.troupe('k', 'logs', `client-${node}`)));

/** Throws if one has failed. */
async function countRequests(user: User): Promise<number> {
  const lines = (await readClientLogs(user)).flatMap((log) => log.trim().split('\n'));
  assert.deepEqual(
    lines.filter((line) => line !== 'ok'),
    [],
  );
  const clients = await readItems<Pod>(user, 'pods', '-l', 'app=client');
  assert.deepEqual(
    clients.map(({ status }) => status?.containerStatuses?.[0]?.restartCount),
    [0, 0, 0],
  );
  return lines.length;
}

/** The experiment checks that every acknowledged write is stored, and that no request from outside fails. */
function writePlan(user: User): string {
  const file = path.join(user.dataDirectory, '..', 'kills.json');
  const stepOf = (index: number): object => ({ after: '2s', do: `kill actor '${TARGETS[index % TARGETS.length]}'` });
  const steps = Array.from({ length: SECONDS / 2 }, (_, index) => stepOf(index));
  const plan = { name: 'actor kills', load: { writesPerSecond: 10 }, steadyState: [{ http: WEB_URL }], steps };
  writeFileSync(file, JSON.stringify(plan));
  return file;
}

/** Asks the engine, because the restart counts of replaced pods are gone. */
async function watchStarts({ docker }: UserMachine): Promise<{ repeated(): string[] }> {
  const events = await docker.getEvents({ filters: { type: ['container'], event: ['start'] } });
  const started: string[] = [];
  const lines = createInterface(events).on('error', () => {}); // The engine stops at the end.
  lines.on('line', (line) => {
    const labels: Record<string, string> = JSON.parse(line).Actor.Attributes;
    const pod = labels['io.kubernetes.pod.name'];
    if (pod)
      started.push(`${pod} ${labels['io.kubernetes.container.name'] ?? 'sandbox'} ${labels['io.troupe.attempt']}`);
  });
  return { repeated: () => started.filter((name, index) => !name.endsWith(' 0') || started.indexOf(name) !== index) };
}

async function measureAgents({ onEngineMachine }: UserMachine): Promise<AgentUse[]> {
  // A child has its parent's command line, and one thread, until it starts its program.
  const script = `for file in $(grep -las 'distributed-agen[t]' /proc/[0-9]*/cmdline); do
  [ $(ls \${file%/*}/task 2>/dev/null | wc -l) -gt 1 ] || continue
  echo $(ls \${file%/*}/fd | wc -l) $(awk '/^RssAnon/ { print $2 }' \${file%/*}/status); done`;
  const rows = (await onEngineMachine(script))
    .trim()
    .split('\n')
    .map((line) => line.split(' ').map(Number));
  return rows.map(([descriptors = 0, kilobytes = 0]) => ({ descriptors, kilobytes }));
}

async function countAgentKills(user: User): Promise<number> {
  let kills = 0;
  for (const node of NODES)
    kills += JSON.parse(await user.troupe('actors', 'show', `node-agent/${node}`, '-o', 'json')).restarts;
  assert.ok(kills > 0, 'no agent was killed');
  return kills;
}

/** Compares the lowest values of the last and the second quarter, after the first has warmed the agents up. */
function assertNoGrowth(samples: readonly (readonly AgentUse[])[]): void {
  const quarter = Math.ceil(samples.length / 4);
  const lowest = (part: typeof samples, agent: number, field: keyof AgentUse): number =>
    Math.min(...part.map((sample) => sample[agent]![field]));
  const early = samples.slice(quarter, 2 * quarter);
  const late = samples.slice(-quarter);
  for (const [agent, node] of NODES.entries()) {
    assert.ok(
      lowest(late, agent, 'descriptors') <= lowest(early, agent, 'descriptors') + DESCRIPTORS_SLACK,
      `descriptors of ${node}`,
    );
    assert.ok(
      lowest(late, agent, 'kilobytes') <= lowest(early, agent, 'kilobytes') * MEMORY_GROWTH_MAX,
      `memory of ${node}`,
    );
  }
}
