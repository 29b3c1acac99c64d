/** An engine on another machine than Troupe, as with Docker Desktop and Colima: as a user, and as root. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { NODE_IMAGE } from '../../../../../server/node/container/node-image.js';
import type { Progress } from '../../../../../server/process/progress.js';
import { until } from '../../../../harness/deadlines.js';
import { aPod } from '../../../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../../../harness/cluster/images.js';
import { noUpstream } from '../../../../harness/cluster/troupe-process.js';
import { runEngineJob } from '../engine-job.js';
import { runMainJob } from '../main-job.js';
import {
  checkCommands,
  checkCredentialHelper,
  checkLocalImageAndVolumes,
  checkNodeNetwork,
  containerIds,
  expectIngress,
  filesLeftBy,
  includes,
} from '../node-container-steps.js';
import { tracesOn } from '../../../../harness/platforms/engine-traces.js';
import type { Platform } from '../../../../harness/platforms/platform.js';
import { startUserMachine, type User, type UserMachine } from '../../../../harness/platforms/user-machine.js';

const UP = ['up', '--detach', ...noUpstream];
const INGRESS = '127.0.0.1:8080';

export const platform: Platform = {
  summary: 'an engine in other network, process and mount namespaces, as a user and as root',
  async run(context) {
    const { progress } = context;
    const machine = await startUserMachine(context, 'desktop');
    const { user, root } = machine;
    const before = await tracesOn(machine);

    const output = await progress.step("troupe up, which builds the node's image", () => user.troupe(...UP, '--demo'));
    assert.match(output, /runs on another machine[^]*Building the node's image[^]*Ingresses +http:\/\/localhost:8080/);
    assert.match(await user.request(/Open +(\S+)/.exec(output)?.[1] ?? assert.fail(output)), /hello-/);
    await user.kubectl.ok('delete deployment hello');
    await runMainJob({ kubectl: user.kubectl, ingress: INGRESS }, progress);
    await progress.step('A locally built image, subPath and hostPath', () => checkLocalImageAndVolumes(machine, user));
    await progress.step('hostNetwork, a NodePort and the API', () => checkNodeNetwork(user));
    await progress.step('status, logs, doctor, dashboard and top', () => checkCommands(user));
    await progress.step("A pull with the user's credential helper", () => checkCredentialHelper(machine, user));
    await user.kubectl.ok('delete pods mounts on-node helped');
    await checkRestarts(machine, progress);
    await progress.step('troupe down --purge', () => user.troupe('down', '--purge', '--yes'));
    assert.deepEqual(filesLeftBy(user), []);
    assert.deepEqual(await tracesOn(machine), before);

    assert.doesNotMatch(await progress.step('troupe up as root', () => root.troupe(...UP)), /Building/);
    await runMainJob({ kubectl: root.kubectl }, progress);
    await runEngineJob(root.kubectl, TEST_IMAGE, progress);
    await root.troupe('down', '--purge', '--yes');
    await progress.step('A node outside the container', () => checkWithoutContainer(root));
    assert.deepEqual(await tracesOn(machine), before);
  },
};

async function checkRestarts({ user, docker, restartEngine }: UserMachine, progress: Progress): Promise<void> {
  const ids = await containerIds(user);
  const k = user.kubectl.in('main-job');
  const readWord = async () => (await k.run('exec client -- cat /data/word')).stdout;
  const word = await readWord();
  const expectSamePods = async () => {
    await user.troupe(...UP);
    await expectIngress(user, INGRESS);
    assert.match(await k.ok('exec client -- wget -qO- http://web'), /^web-/);
    assert.deepEqual(await containerIds(user), ids);
  };
  await progress.step('A restart after kill -9 keeps the pods', async () => {
    const { pid } = JSON.parse(readFileSync(path.join(user.dataDirectory, 'run.json'), 'utf8')) as { pid: number };
    await user.signal('KILL', pid);
    await expectSamePods();
  });
  await progress.step("An upgrade replaces the node's container, and keeps the pods", async () => {
    await user.troupe('down', '--keep-pods');
    // What an earlier version leaves: the same container, from another image.
    const { Id } = (await docker.listContainers()).find(({ Image }) => Image === NODE_IMAGE)!;
    const { Name, Config, HostConfig } = await docker.getContainer(Id).inspect();
    await docker.getContainer(Id).remove({ force: true });
    const [repo, tag] = ['troupe/node', '0'.repeat(12)];
    await docker.getImage(NODE_IMAGE).tag({ repo, tag });
    const { Entrypoint, Labels } = Config;
    await (
      await docker.createContainer({ name: Name, Image: `${repo}:${tag}`, Entrypoint, Labels, HostConfig })
    ).start();
    await expectSamePods();
    assert.equal((await docker.getContainer(Name.slice(1)).inspect()).Config.Image, NODE_IMAGE);
    await assert.rejects(docker.getImage(`${repo}:${tag}`).inspect(), /no such image/i);
  });
  await progress.step('The node returns after a restart of the engine', async () => {
    await restartEngine();
    await expectIngress(user, INGRESS);
    await until(readWord, (found) => found === word, 60_000);
  });
  await progress.step('troupe down keeps the volumes', async () => {
    assert.match(await user.troupe('down'), /Terminating 2 pods/);
    assert.deepEqual(await docker.listContainers({ all: true }), []);
    await assert.rejects(user.troupe(...UP, '--node-container', 'off'), /was created with --node-container on/);
    await user.troupe(...UP);
    await until(readWord, (found) => found === word, 60_000);
  });
}

/** A cluster from before the node's container keeps its mode. Its pods must not get a DNS address that they cannot reach. */
async function checkWithoutContainer(root: User): Promise<void> {
  await root.troupe(...UP, '--node-container', 'off');
  await root.troupe('down', '--keep-pods');
  assert.match(await root.troupe(...UP), /Service routing is disabled: the Docker Engine runs on another machine/);
  await root.kubectl.apply(aPod('plain', { image: TEST_IMAGE }));
  await until(() => root.kubectl.ok('get events'), includes('MissingClusterDNS'), 60_000);
  await root.troupe('down', '--purge', '--yes');
}
