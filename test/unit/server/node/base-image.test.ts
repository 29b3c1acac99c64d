import test from 'ava';
import {
  type ImageInfo,
  type RegistryAuth,
  RuntimeError,
} from '../../../../node-agent/containers/container-runtime.js';
import {
  BASE_IMAGE,
  BASE_IMAGE_DIGEST,
  type BaseImageSource,
  provideBaseImage,
} from '../../../../server/node/container/base-image.js';

const configs = ['https://index.docker.io/v1/', 'mirror.test:5000'].map((server) =>
  JSON.stringify({ auths: { [server]: { username: server, password: 'expired' } } }),
);

const logins = async () => ({ configs, failures: [] });

/** Returns the pulls, and then the image's ID. The registry refuses every login. */
async function provide(source: Partial<BaseImageSource>, local?: string): Promise<string[]> {
  const pulls: string[] = [];
  const images = {
    find: async (name: string) => (name === local ? ({ id: 'local' } as ImageInfo) : undefined),
    pull: async (name: string, auth: RegistryAuth | undefined) => {
      pulls.push(`${name} as ${auth?.username}`);
      if (auth) throw new RuntimeError('unauthorized', 'the token has expired');
      if (name.startsWith('down.test')) throw new RuntimeError('pull-failed', 'no such host');
      return { id: 'pulled' } as ImageInfo;
    },
  };
  const id = await provideBaseImage(images, { mirror: undefined, logins, ...source }, () => {});
  return [...pulls, id];
}

test("the base image is pulled by its digest, with the registry's own login and then anonymously", async (t) => {
  const hub = `docker.io/library/node@${BASE_IMAGE_DIGEST}`;
  t.deepEqual(await provide({}), [`${hub} as https://index.docker.io/v1/`, `${hub} as undefined`, 'pulled']);
  const mirrored = `mirror.test:5000/node@${BASE_IMAGE_DIGEST}`;
  t.deepEqual(await provide({ mirror: 'mirror.test:5000/node' }, BASE_IMAGE), [
    `${mirrored} as mirror.test:5000`,
    `${mirrored} as undefined`,
    'pulled',
  ]);
});

test('a base image that the user has loaded is not pulled', async (t) => {
  t.deepEqual(await provide({}, BASE_IMAGE), ['local']);
});

test('a mistyped or unreachable mirror is reported, and Docker Hub is not used instead', async (t) => {
  for (const mirror of ['https://mirror.test/node', 'mirror.test/node:24', 'mirror.test:5000', 'mirror.test/', 'a b'])
    await t.throwsAsync(provide({ mirror }), { message: /^TROUPE_NODE_IMAGE_MIRROR must be a repository/ }, mirror);
  await t.throwsAsync(provide({ mirror: 'down.test/node' }), { message: /^failed to pull down.test.*: no such host$/ });
});
