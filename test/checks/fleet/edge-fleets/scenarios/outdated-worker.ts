/**
 * A fleet of an unsupported release is upgraded while its workers are cut off. They return, keep their containers, data
 * and pod leases, get no new pods, and are upgraded by a rollout. m2's site has the policy Stop.
 * TROUPE_TEST_OUTDATED_RELEASE and TROUPE_TEST_RELEASE select other commits or built checkouts.
 */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { AGENT_OUTDATED } from '../../../../../schemas/kinds/core/outdated-node.js';
import type { Node, Pod } from '../../../../../schemas/meta/object.js';
import { LEASE_SECONDS_ANNOTATION } from '../../../../../schemas/sites/pod-lease.js';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { buildOf } from '../../../../harness/checkout.js';
import { TEST_IMAGE } from '../../../../harness/cluster/images.js';
import { eventually } from '../../../../harness/deadlines.js';
import { loadTestImage } from '../../../../harness/lab/load-test-image.js';
import { mustRunOn, parseJoinToken, runOn, runVersionOn } from '../../../../harness/lab/machine-commands.js';
import { create, runClient, simulated } from '../../../../harness/lab/scenario.js';
import { LAST_RELEASE } from '../../../../harness/releases/release.js';
import type { EdgeLab, EdgeScenario } from '../edge-lab.js';
import { waitForRollout } from '../rollout-checks.js';
import { runningContainers } from '../site-pods.js';

/** Release 0.2.0, which has the storage format of 0.3.0. */
const OUTDATED_RELEASE = '5b83b8b1';
/** Outlasts the cut, during which the control plane is upgraded. */
const LEASE_SECONDS = 120;
const ADMIN = ['--kubeconfig', '/etc/troupe/admin.kubeconfig'];

function podFor(name: string, placement: Partial<Pod['spec']>): object {
  const volumeMounts = [{ name: 'data', mountPath: '/data' }];
  const spec = {
    ...placement,
    tolerations: [{ operator: 'Exists' }],
    volumes: [{ name: 'data', emptyDir: {} }],
    containers: [{ name: 'app', image: TEST_IMAGE, command: ['sleep', '86400'], volumeMounts }],
  };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec };
}

const getObject = async <T>(hub: LabMachine, name: string): Promise<T> =>
  JSON.parse(await runClient(hub, 'get', name, '-o', 'json'));

const waitUntilReady = (hub: LabMachine, ...names: readonly string[]): Promise<string> =>
  runClient(hub, 'wait', '--for=condition=Ready', ...names, '--timeout=180s');

async function findMark(hub: LabMachine, node: string): Promise<string | undefined> {
  const { status } = await getObject<Node>(hub, `node/${node}`);
  return status?.conditions?.find(({ type }) => type === AGENT_OUTDATED)?.message;
}

async function createOutdatedFleet({ hub, remote }: EdgeLab, outdated: string): Promise<void> {
  const run = async (machine: LabMachine, ...words: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await runVersionOn(outdated, machine, ...words);
    assert.equal(code, 0, stderr);
    return stdout;
  };
  await Promise.all([run(hub, 'init', ...simulated), loadTestImage(remote)]);
  const spec = { heartbeatSeconds: 5, disconnection: { policy: 'Stop', afterSeconds: LEASE_SECONDS } };
  await create(hub, { apiVersion: 'troupe.dev/v1', kind: 'Site', metadata: { name: 'shop' }, spec });
  await run(remote[0]!, 'join', parseJoinToken(await run(hub, 'machines', 'token', '--site', 'shop')));
  await run(remote[1]!, 'join', parseJoinToken(await run(hub, 'machines', 'token')));
  for (const { plan } of remote.slice(0, 2)) {
    await create(hub, podFor(`kept-${plan.name}`, { nodeName: plan.name }));
    await waitUntilReady(hub, `pod/kept-${plan.name}`);
    await runClient(hub, 'exec', `kept-${plan.name}`, '--', 'sh', '-c', 'echo orders > /data/file');
  }
  await eventually(async () => {
    const { metadata } = await getObject<Node>(hub, 'node/m2');
    assert.equal(metadata.annotations?.[LEASE_SECONDS_ANNOTATION], String(LEASE_SECONDS));
  });
}

export const scenario: EdgeScenario = {
  remoteMachines: 3,
  hasEngine: true,
  async run(edge) {
    const { hub, remote, uplink, progress } = edge;
    const [workers, newcomer] = [remote.slice(0, 2), remote[2]!];
    const names = workers.map(({ plan }) => plan.name);
    const commit = process.env['TROUPE_TEST_OUTDATED_RELEASE'] ?? OUTDATED_RELEASE;
    const outdated = buildOf(commit, (text) => progress.print(text));
    const released = buildOf(process.env['TROUPE_TEST_RELEASE'] ?? LAST_RELEASE, (text) => progress.print(text));
    await progress.step('the release creates the fleet', () => createOutdatedFleet(edge, outdated));
    const describeKeptPods = (): Promise<readonly string[]> =>
      Promise.all(
        names.map(async (name) => {
          const { metadata, status } = await getObject<Pod>(hub, `pod/kept-${name}`);
          const { containerID, restartCount, state } = status!.containerStatuses![0]!;
          const read = ['cat', '/data/file', '/proc/1/stat'];
          const [data, stat] = (await runClient(hub, 'exec', `kept-${name}`, '--', ...read)).split('\n');
          const startTicks = stat!.split(' ')[21];
          return JSON.stringify([metadata.uid, containerID, restartCount, state, data, startTicks]);
        }),
      );
    const kept = await describeKeptPods();
    const assertKept = (): Promise<void> => eventually(async () => assert.deepEqual(await describeKeptPods(), kept));

    await progress.step('a current machine refuses to join it', async () => {
      const token = parseJoinToken((await runVersionOn(outdated, hub, 'machines', 'token')).stdout);
      const { code, stderr } = await runOn(newcomer, 'join', token);
      assert.notEqual(code, 0);
      assert.match(stderr, /older than .* run `troupe upgrade` on the control-plane nodes first/);
    });
    await progress.step('the control plane is upgraded to the last release', async () => {
      const { code, stderr } = await runVersionOn(released, hub, 'upgrade');
      assert.equal(code, 0, stderr);
      await assertKept();
      const token = parseJoinToken((await runVersionOn(released, hub, 'machines', 'token')).stdout);
      await mustRunOn(newcomer, 'join', token, '--dry-run');
    });
    await progress.step('the control plane is upgraded again while the workers are cut off', async () => {
      await uplink.set({ isCut: true });
      await mustRunOn(hub, 'upgrade');
      await eventually(async () => assert.match((await runOn(hub, 'problems', ...ADMIN)).stdout, /AgentOutdated/));
      await uplink.set({ roundTripMs: 50 });
    });
    await progress.step('the workers return, and are marked', async () => {
      for (const name of names)
        await eventually(async () => assert.match((await findMark(hub, name)) ?? '', /troupe upgrade workers start/));
      await waitUntilReady(hub, ...names.map((name) => `node/${name}`));
      assert.match(await mustRunOn(hub, 'machines'), /^m2 .* Ready,Outdated /m);
      await assertKept();
    });
    await progress.step('an outdated machine may not join', async () => {
      const token = parseJoinToken(await mustRunOn(hub, 'machines', 'token'));
      const { code, stderr } = await runVersionOn(outdated, newcomer, 'join', token);
      assert.notEqual(code, 0);
      assert.match(stderr, /older than .* install Troupe/);
    });
    const newPods = names.flatMap((name) => [`pod/scheduled-${name}`, `pod/bound-${name}`]);
    await progress.step('they get no new pods, and outlast a pod lease', async () => {
      const before = await Promise.all(workers.map((worker) => runningContainers(worker)));
      for (const name of names) {
        await create(hub, podFor(`scheduled-${name}`, { nodeSelector: { 'kubernetes.io/hostname': name } }));
        await create(hub, podFor(`bound-${name}`, { nodeName: name }));
      }
      await pause((LEASE_SECONDS + 10) * 1_000);
      assert.deepEqual(await Promise.all(workers.map((worker) => runningContainers(worker))), before);
      for (const pod of newPods) assert.equal((await getObject<Pod>(hub, pod)).status?.phase, 'Pending');
      assert.match(await runClient(hub, 'describe', 'pod/scheduled-m3'), /had an outdated agent/);
      await assertKept();
    });
    await progress.step('a rollout upgrades them', async () => {
      await mustRunOn(hub, 'upgrade', 'workers', 'start', '--max-unavailable', '2');
      await waitForRollout(hub, 'Complete m2=Upgraded m3=Upgraded');
      await waitUntilReady(hub, ...newPods);
      for (const name of names) assert.equal(await findMark(hub, name), undefined);
      assert.doesNotMatch((await runOn(hub, 'problems', ...ADMIN)).stdout, /AgentOutdated/);
      await assertKept();
    });
    await progress.step('a machine of the last release may join', async () => {
      const token = parseJoinToken(await mustRunOn(hub, 'machines', 'token'));
      const { code, stderr } = await runVersionOn(released, newcomer, 'join', token);
      assert.equal(code, 0, stderr);
    });
  },
};
