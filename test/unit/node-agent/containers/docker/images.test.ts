import { Readable } from 'node:stream';
import test from 'ava';
import type { Engine } from '../../../../../node-agent/containers/docker/engine.js';
import { DockerImages } from '../../../../../node-agent/containers/docker/images.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

test("a login is addressed to the image's registry, whichever pattern has selected it", async (t) => {
  const addresses: (string | undefined)[] = [];
  const createImage = async (auth: { serveraddress?: string }): Promise<Readable> => {
    addresses.push(auth.serveraddress);
    return Readable.from([]);
  };
  const engine = {
    call: (use: (docker: object) => unknown) => use({ createImage }),
    find: async () => ({ Id: 'i' }),
    isPodman: async () => false,
  };
  const images = new DockerImages(engine as unknown as Engine, new ManualClock());
  await images.pull('eu.shop.example:5000/app', { serverAddress: '*.shop.example:5000', username: 'ann' });
  await images.pull('team/app', { serverAddress: 'docker.io', username: 'ann' });
  t.deepEqual(addresses, ['eu.shop.example:5000', 'https://index.docker.io/v1/']);
});

test('an image has a platform if it was built for it, or if the store has that variant too', async (t) => {
  const variantFor = (architecture: string, Available: boolean) => ({
    Available,
    ImageData: { Platform: { architecture } },
  });
  const listImages = async () => [{ Id: 'i', Manifests: [variantFor('amd64', true), variantFor('s390x', false)] }];
  const engine = {
    call: (use: (docker: object) => unknown) => use({ listImages }),
    find: async () => ({ Id: 'i', Architecture: 'arm', Variant: 'v7' }),
    isPodman: async () => false,
  };
  const images = new DockerImages(engine as unknown as Engine, new ManualClock());
  for (const platform of [undefined, 'linux/arm', 'linux/arm/v7', 'linux/amd64'])
    t.is((await images.find('db', platform))!.lacksPlatform, undefined, platform);
  for (const platform of ['linux/arm/v6', 'linux/s390x']) t.true((await images.find('db', platform))!.lacksPlatform);
});
