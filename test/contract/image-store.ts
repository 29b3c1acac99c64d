/** Pulls and image garbage collection, as the agent does them, on a real runtime and registry. */
import assert from 'node:assert/strict';
import type { ContainerRuntime, ImageInfo } from '../../node-agent/containers/container-runtime.js';
import { ImageCleaner } from '../../node-agent/housekeeping/image-cleaner.js';
import { PulledImages } from '../../node-agent/housekeeping/pulled-images.js';
import { ensureImage, type ImageServices } from '../../node-agent/pod/image-puller.js';
import { RestartBackOff } from '../../node-agent/pod/restart-back-off.js';
import { silentLogger } from '../../runtime/process/logger.js';
import type { Container, Pod } from '../../schemas/meta/object.js';
import { deadlineFor } from '../harness/deadlines.js';
import { ManualClock } from '../harness/stage/manual-clock.js';
import { type ImageRegistry, startImageRegistry } from '../harness/servers/start-image-registry.js';

export interface ImageStage {
  readonly runtime: ContainerRuntime;
  /** A free port in the runtime's network namespace. */
  readonly port: number;
  /** The command prefix for that namespace. */
  readonly entering?: readonly string[];
  /** Gives an image another name, as a user would. */
  readonly tag: (image: string, name: string) => Promise<unknown>;
}

const LOGIN = { username: 'shop', password: 'secret' };

/** The agent's side: a record of pulled images, and pods with one pull secret for each of `secrets`. */
function openAgent(runtime: ContainerRuntime, { host }: ImageRegistry) {
  const clock = new ManualClock();
  const pulled = new PulledImages({ exists: () => false, read: async () => '{}', write: async () => {} }, clock);
  const start = (
    image: string,
    secrets: readonly object[] = [{ [host]: LOGIN }],
    imagePullPolicy: Container['imagePullPolicy'] = 'Always',
  ) => {
    const secret = async (_namespace: string, name: string) => ({
      data: { '.dockerconfigjson': btoa(JSON.stringify({ auths: secrets[Number(name)] })) },
    });
    const services = {
      runtime,
      clock,
      config: { secret },
      event: () => {},
      recordPull: pulled.recordPull.bind(pulled),
      requiredCredentials: pulled.requiredCredentials.bind(pulled),
    } as unknown as ImageServices;
    const pod = { metadata: {}, spec: { imagePullSecrets: secrets.map((_, i) => ({ name: String(i) })) } } as Pod;
    return ensureImage(services, pod, { name: 'c', image: `${host}/${image}`, imagePullPolicy }, new RestartBackOff());
  };
  /** Returns the names of those `images` that are left. */
  const collect = async (images: Readonly<Record<string, ImageInfo>>) => {
    clock.jump(3_600_000);
    const [gcPolicy, disk] = [{ highPercent: 0, lowPercent: 0 }, async () => undefined];
    await new ImageCleaner({
      runtime,
      pulled,
      clock,
      gcPolicy,
      disk,
      logger: silentLogger,
      pods: () => [],
    }).removeUnused();
    const left = new Set((await runtime.listImages()).map(({ id }) => id));
    return Object.keys(images).filter((name) => left.has(images[name]!.id));
  };
  return { start, collect };
}

type Scene = ImageStage & ReturnType<typeof openAgent> & { readonly registry: ImageRegistry };

const withRegistry = (check: (scene: Scene) => Promise<void>) => async (stage: ImageStage) => {
  const registry = await startImageRegistry(stage.port, ['shop:secret', 'bearer'], stage.entering);
  try {
    await check({ ...stage, ...openAgent(stage.runtime, registry), registry });
  } finally {
    await registry.stop();
  }
};

const digestOf = ({ repoDigests }: ImageInfo): string => repoDigests[0]!.split('@')[1]!;

export const imageStoreChecks: Readonly<Record<string, (stage: ImageStage) => Promise<void>>> = {
  'images are collected after their tag has moved, and if a pod names a tag and a digest': withRegistry(
    async ({ runtime, registry, start, collect }) => {
      const probe = await runtime.pullImage(`${registry.host}/pinned-1:1`, LOGIN);
      await runtime.removeImage(probe.id);
      const images: Record<string, ImageInfo> = { pinned: await start(`pinned-1:1@${digestOf(probe)}`) };
      for (const release of ['first', 'second', 'third']) {
        await registry.push();
        images[release] = await start('moving-1:latest');
      }
      await start('moving-1:stable'); // A second name of the third.
      assert.equal(new Set(Object.values(images).map(({ id }) => id)).size, 4);
      assert.deepEqual(await collect(images), []);
    },
  ),

  'images that the user has pulled or tagged are not collected': withRegistry(
    async ({ runtime, registry, start, collect, tag }) => {
      const pulledByUser = await runtime.pullImage(`${registry.host}/shared-1:latest`, LOGIN);
      const [tagged, replaced] = [await start('tagged-1:latest'), await start('rebuilt-1:latest')];
      await tag(`${registry.host}/tagged-1:latest`, 'localhost/mine:1');
      await registry.push();
      const [between, untagged] = [await start('shared-1:latest'), await start('tagged-1:latest')];
      await registry.push();
      const underUsersTag = await start('shared-1:latest');
      const built = await runtime.pullImage(`${registry.host}/built-1:1`, LOGIN);
      await tag(`${registry.host}/built-1:1`, `${registry.host}/rebuilt-1:latest`);
      const kept = { pulledByUser, tagged, underUsersTag, built };
      assert.deepEqual(await collect({ ...kept, between, untagged, replaced }), Object.keys(kept));
    },
  ),

  'the next pull secret is tried after an expired one': withRegistry(async ({ registry: { host }, start }) => {
    const expired = { [host]: { ...LOGIN, password: 'old' } };
    await assert.rejects(start('second-1:1', [expired]), { reason: 'ErrImagePull' });
    assert.ok((await start('second-1:1', [expired, { [host]: LOGIN }])).id);
  }),

  'a pull secret for a pattern is sent to a registry that matches': withRegistry(async ({ port, start }) => {
    await assert.rejects(start('pattern-1:1', [{ [`127.0.1.*:${port}`]: LOGIN }]), /no image pull secret of the pod/);
    assert.ok((await start('pattern-1:1', [{ [`127.0.0.*:${port}`]: LOGIN }])).id);
  }),

  'an identity token is exchanged, also if it is stored with a user name': withRegistry(async ({ registry, start }) => {
    const entry = { auth: btoa('00000000:'), identitytoken: LOGIN.password };
    assert.ok((await start('token-1:1', [{ [registry.host]: entry }])).id);
  }),

  'a pod without the pull secret cannot use a private image by its digest': withRegistry(async ({ start }) => {
    const image = await start('private-1:1');
    const byDigest = `private-1@${digestOf(image)}`;
    await assert.rejects(start(byDigest, [], 'IfNotPresent'), { reason: 'ErrImagePull' });
    assert.equal((await start(byDigest, undefined, 'Never')).id, image.id);
  }),
};

/** Not for runtimes that end a stalled pull themselves, after minutes. */
export const STALL_TITLE = 'a download that stops halfway is given up, and the next attempt succeeds';

export const checkStalledPull = withRegistry(async ({ runtime, registry }) => {
  const image = `${registry.host}/stalls-4:1`;
  const stalled = runtime.pullImage(image, LOGIN, undefined, deadlineFor(5_000));
  await assert.rejects(stalled, { kind: 'timeout', message: /made no progress/ });
  assert.ok((await runtime.pullImage(image, LOGIN)).sizeBytes > 4_000_000);
});
