/**
 * Clients continuously probe a pod that a NetworkPolicy isolates, while its node's agent restarts under adverse
 * conditions.
 */
import '../../harness/cluster/in-cluster-setting.js';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import test from 'ava';
import Docker from 'dockerode';
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import { labels } from '../../../node-agent/containers/identity.js';
import { policyTableOf, tableOf } from '../../../node-agent/network/node-network.js';
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { ClusterProcesses, type RoleProcess } from '../../harness/cluster/cluster-processes.js';
import { TEST_IMAGE as image } from '../../harness/cluster/images.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';

const why =
  process.getuid?.() === 0 ? await findSkipReason({ runtime: 'docker' }) : 'only root enforces network policies';
const check = why ? test.serial.skip : test.serial;
const skipped = why ? ` (skipped: ${why})` : '';

/** Servers publish their address before they listen, answer with their name, and ignore SIGTERM. */
const serve = (name: string) => `echo $POD_IP > /shared/${name}; nc -ll -p 8080 -e echo ${name} & wait`;
const probe = (name: string) =>
  `while :; do for to in closed open; do nc -w 1 $(cat /shared/$to) 8080 </dev/null >>/shared/${name}.log 2>/dev/null & done; sleep 0.2; done`;

const docker = new Docker();
let cluster: ClusterProcesses;
let node: RoleProcess;
let shared: string;
let clusterId: string;
let outsider: Docker.Container | undefined;

function pod(name: string, script: string): object {
  const env = [{ name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }];
  const container = { env, volumeMounts: [{ name: 'shared', mountPath: '/shared' }] };
  const volumes = [{ name: 'shared', hostPath: { path: shared } }];
  return aPod(name, { image, command: ['sh', '-c', script], container, pod: { volumes } });
}

function answers(client: string, server: string): number {
  const log = path.join(shared, `${client}.log`);
  const lines = existsSync(log) ? readFileSync(log, 'utf8').split('\n') : [];
  return lines.filter((line) => line === server).length;
}

async function untilReaches(client: string, server: string): Promise<void> {
  const before = answers(client, server);
  await until(
    async () => answers(client, server),
    (count) => count >= before + 3,
    60_000,
  );
}

/**
 * Counts the isolated pod's responses to clients that its policy denies. First verifies that each client is probing.
 */
async function leaks(): Promise<number> {
  const denied = [untilReaches('stranger', 'open'), untilReaches('outsider', 'open')];
  await Promise.all([untilReaches('friend', 'closed'), ...denied]);
  return answers('stranger', 'closed') + answers('outsider', 'closed');
}

const containers = (...label: readonly string[]) =>
  docker.listContainers({ all: true, filters: { label: [`${labels.cluster}=${clusterId}`, ...label] } });

const sandboxOfClosed = async () =>
  (await containers(`${labels.type}=sandbox`, `${labels.podName}=closed`)).find(({ State }) => State === 'running')!;

const stopControlPlane = () => Promise.all(cluster.hosts.map((host) => host.stop('SIGKILL')));

/** Leaves the node as a reboot would. */
async function loseContainersAndRules(): Promise<void> {
  await node.stop('SIGKILL');
  await Promise.all((await containers()).map(({ Id }) => docker.getContainer(Id).remove({ force: true })));
  for (const table of [tableOf(clusterId), policyTableOf(clusterId)])
    execFileSync(findSystemExecutable('nft')!, [`add table inet ${table}; delete table inet ${table}`]);
}

if (!why) {
  test.before(async () => {
    cluster = await ClusterProcesses.start({ runtime: 'docker', hosts: 1 });
    node = cluster.nodes[0]!;
    clusterId = readFileSync(path.join(node.dataDirectory, 'cluster-id'), 'utf8').trim();
    shared = path.join(cluster.dataDirectory, 'shared');
    mkdirSync(shared);
    for (const server of ['closed', 'open']) writeFileSync(path.join(shared, server), '127.0.0.1');
    const HostConfig = { Binds: [`${shared}:/shared`] };
    outsider = await docker.createContainer({ Image: image, Cmd: ['sh', '-c', probe('outsider')], HostConfig });
    await outsider.start();
    const k = cluster.kubectl.in('default');
    const from = [{ podSelector: { matchLabels: { app: 'friend' } } }];
    const spec = { podSelector: { matchLabels: { app: 'closed' } }, ingress: [{ from }] };
    await k.apply({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'closed' }, spec });
    const servers = ['closed', 'open'].map((name) => pod(name, serve(name)));
    await k.apply(...servers, ...['friend', 'stranger'].map((name) => pod(name, probe(name))));
    await leaks();
  });

  test.after.always(async () => {
    await outsider?.remove({ force: true });
    await cluster?.stop();
  });
}

check(`pods stay isolated if their sandbox died or was removed while the agent was down${skipped}`, async (t) => {
  for (const harm of ['kill', 'remove'] as const) {
    await node.stop('SIGKILL');
    const before = await sandboxOfClosed();
    await docker.getContainer(before.Id)[harm]({ force: true });
    node.start();
    await until(sandboxOfClosed, (sandbox) => sandbox !== undefined, 60_000);
    t.is(await leaks(), 0, harm);
  }
});

check(`without the control plane, pods come back under their last policies${skipped}`, async (t) => {
  await stopControlPlane();
  await loseContainersAndRules();
  node.start();
  t.is(await leaks(), 0);
});

check(`without usable saved policies, no container starts until the control plane is back${skipped}`, async (t) => {
  const file = path.join(node.dataDirectory, 'network-policies.json');
  const staysDown = async () => {
    node.start();
    await until(
      () => containers(`${labels.type}=sandbox`),
      (sandboxes) => sandboxes.filter(({ State }) => State === 'running').length === 4,
    );
    await pause(5_000); // Longer than an agent waits for the control plane.
    return (await containers(`${labels.type}=container`)).length === 0;
  };
  await stopControlPlane();
  await loseContainersAndRules();
  rmSync(file);
  t.true(await staysDown(), 'the state of a version that saved no policies');
  await node.stop('SIGKILL');
  writeFileSync(file, '{"checkpoint":{"items":[],"held":[]}}');
  t.true(await staysDown(), 'a damaged file, and sandboxes that the previous agent created');
  cluster.hosts[0]!.start();
  t.is(await leaks(), 0);
});
