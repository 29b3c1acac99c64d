/**
 * `npm run check -- slow-host` fills a cluster, confines its only host to a CPU quota, starts a rollout, and then breaks
 * every agent's connection. It fails unless all agents return and the rollout finishes, with the other pods untouched
 * and the host's lease kept. Then the host is made to lose its lease, and must recover under the same quota.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { ClusterProcesses } from '../../test/harness/cluster/cluster-processes.js';
import { CpuQuota } from '../../test/harness/cluster/cpu-quota.js';
import { targetOf } from '../harness/kubeconfig.js';
import { countLostLeases } from '../harness/lost-leases.js';
import { Subprocess } from '../harness/subprocess.js';
import { H2Connection } from '../load/h2-connection.js';
import type { AgentCounts, AgentsCommand } from '../load/reconnecting-agents.js';
import { SpreadDeployments } from './spread-deployments.js';

const { values } = parseArgs({
  options: {
    agents: { type: 'string', default: '300' },
    /** Per agent. */
    pods: { type: 'string', default: '110' },
    /** How many of each agent's pods the rollout replaces. */
    replaced: { type: 'string', default: '10' },
    cores: { type: 'string', default: '0.1' },
  },
});
const [agents, pods, replaced] = [Number(values.agents), Number(values.pods), Number(values.replaced)];
const cores = Number(values.cores);
if (![agents, pods, replaced].every((count) => Number.isInteger(count) && count > 0) || replaced > pods || !(cores > 0))
  throw new Error('invalid options: sizes must be positive integers, --cores positive, and --replaced at most --pods');

/** Longer than the heartbeat interval, so that every session ends. */
const OUTAGE_MS = 10_000;
/** A step fails if it comes no closer to its goal for this long. */
const STALL_MS = 240_000;
const POLL_MS = 1_000;
const REPORT_MS = 30_000;
/** Deployments that are created at once. */
const TOGETHER = 10;

const say = (text: string) => process.stdout.write(`${process.uptime().toFixed(0).padStart(5)} s  ${text}\n`);

async function waitForNone(what: string, count: () => Promise<number>): Promise<void> {
  let [least, progressMs, reportedMs] = [Number.POSITIVE_INFINITY, performance.now(), performance.now()];
  for (let left = await count(); left > 0; await pause(POLL_MS), left = await count()) {
    const nowMs = performance.now();
    if (left < least) [least, progressMs] = [left, nowMs];
    if (nowMs - progressMs > STALL_MS) throw new Error(`no progress for ${STALL_MS / 1_000} s, with ${left} ${what}`);
    if (nowMs - reportedMs < REPORT_MS) continue;
    reportedMs = nowMs;
    say(`${left} ${what}; ${await describeTraffic()}`);
  }
}

async function describeTraffic(): Promise<string> {
  const { resumes, registrations, deferred, timeouts, bytes } = await command({ kind: 'count' });
  return `${resumes} resumes, ${registrations} registrations, ${deferred} deferred, ${timeouts} timeouts, ${(bytes / 1e6).toFixed(0)} MB`;
}

async function fill(deployments: SpreadDeployments): Promise<void> {
  await deployments.cordonExistingNodes();
  const names = Array.from({ length: agents }, (_, i) => `edge-${i}`);
  say(`starting ${agents} agents with ${pods} pods each`);
  await command({ kind: 'start', natsPort: processes.nats.port, names });
  for (let i = 1; i <= pods; i++) {
    await deployments.create(i);
    if (i % TOGETHER !== 0 && i !== pods) continue;
    await waitForNone('pods to start', () => deployments.countUnfinished());
    say(`${agents} agents run ${agents * i} of ${agents * pods} pods`);
  }
}

async function reconnectDuringRollout(deployments: SpreadDeployments): Promise<void> {
  await Promise.all(Array.from({ length: replaced }, (_, i) => deployments.update(i + 1)));
  await command({ kind: 'cut' });
  await pause(OUTAGE_MS);
  if ((await deployments.countUnfinished()) === 0) throw new Error('the rollout finished before the outage');
  await command({ kind: 'restore' });
  say(`the agents reconnect during a rollout of ${agents * replaced} pods, to a host with ${cores} cores`);
  await waitForNone('agents to return', async () => agents - (await command({ kind: 'count' })).connected);
  say(`all agents have returned; ${await describeTraffic()}`);
  await waitForNone('pods to start or stop', () => deployments.countUnfinished());
  say(`the rollout has finished; ${await describeTraffic()}`);
}

/** The host must load its shards and start its controllers again, while all agents keep asking for it. */
async function recoverFromLostLease(deployments: SpreadDeployments): Promise<void> {
  await deployments.update(1, 'app:3');
  processes.hosts[0]!.signal('SIGSTOP');
  await pause(OUTAGE_MS);
  processes.hosts[0]!.signal('SIGCONT');
  say('the host has lost its lease during another rollout');
  await waitForNone('pods to start or stop', () => deployments.countUnfinished());
}

async function whileConfined(work: () => Promise<void>): Promise<void> {
  const quota = CpuQuota.confine([processes.hosts[0]!.pid], cores);
  await work().finally(() => quota.remove());
}

say('starting a cluster with one host');
const processes = await ClusterProcesses.start({ hosts: 1, execArgv: process.execArgv });
const load = Subprocess.start('load/reconnecting-agents');
const command = (message: AgentsCommand) => load.ask<AgentCounts>(message);
let connection: H2Connection | undefined;
try {
  connection = await H2Connection.open(targetOf(processes.kubeconfig));
  const deployments = new SpreadDeployments(connection, agents);
  await fill(deployments);
  const [leasesLost, before] = [await countLostLeases(processes), await command({ kind: 'count' })];
  await whileConfined(() => reconnectDuringRollout(deployments));
  const started = (await command({ kind: 'count' })).containersStarted - before.containersStarted;
  if (started !== agents * replaced) throw new Error(`${started} containers started instead of ${agents * replaced}`);
  if ((await countLostLeases(processes)) > leasesLost) throw new Error('the host lost its lease');
  await whileConfined(() => recoverFromLostLease(deployments));
  const lost = (await countLostLeases(processes)) - leasesLost;
  if (lost !== 1) throw new Error(`the host lost its lease ${lost} times instead of once`);
  say('ok');
} catch (error) {
  say(`FAILED: ${(error as Error).message}\nThe end of the host's log:\n${processes.hosts[0]!.log()}`);
  process.exitCode = 1;
} finally {
  connection?.close();
  await load.stop();
  await processes.stop();
}
