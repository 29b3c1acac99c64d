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
