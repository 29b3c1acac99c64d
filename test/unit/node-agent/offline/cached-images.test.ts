import test from 'ava';
import { pullErrorOf } from '../../../../node-agent/containers/pull-error.js';
import { ensureImage } from '../../../../node-agent/pod/image-puller.js';
import { RestartBackOff } from '../../../../node-agent/pod/restart-back-off.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const GET = 'Get "https://registry.example/v2/"';
const NO_DNS = `${GET}: dial tcp: lookup registry.example on 192.0.2.1:53: no such host`;

/** Whether a container with `imagePullPolicy: Always` gets the local image after this pull error. */
async function usesLocalImage(
  message: string,
  { isAllowed = true, ranImage = 'sha256:a', status = {} } = {},
): Promise<boolean> {
  const services = {
    clock: new ManualClock(),
    event: () => {},
    allowsCachedImages: () => isAllowed,
    runtime: {
      image: async () => ({ id: 'sha256:a', repoDigests: [] }),
      pullImage: () => Promise.reject(pullErrorOf(message)),
    },
  };
  const container = { name: 'c', image: 'registry.example/shop:1', imagePullPolicy: 'Always' } as const;
  const previous = ranImage === '' ? undefined : { imageId: ranImage };
  return ensureImage(
    services as never,
    { metadata: {}, spec: {}, status } as never,
    container,
    new RestartBackOff(),
    previous as never,
  ).then(
    () => true,
    ({ reason }: { reason?: string }) => reason !== 'ErrImagePull',
  );
}

test('a container restarts from its image while the registry is unreachable, if the site allows it', async (t) => {
  t.true(await usesLocalImage(NO_DNS));
  t.true(await usesLocalImage(`${GET}: net/http: request canceled while waiting for connection`));
  t.false(await usesLocalImage(NO_DNS, { isAllowed: false }));
});

test('a container that has not run the local image must pull it', async (t) => {
  for (const ranImage of ['', 'sha256:b']) t.false(await usesLocalImage(NO_DNS, { ranImage }));
});

test('a container that a pause has removed restarts from the image that it ran', async (t) => {
  const paused = (imageID: string) => ({
    ranImage: '',
    status: { containerStatuses: [{ name: 'c', imageID, state: { waiting: { reason: 'Paused' } } }] },
  });
  t.true(await usesLocalImage(NO_DNS, paused('sha256:a')));
  t.false(await usesLocalImage(NO_DNS, paused('sha256:b')));
});

test('the local image is not used when the registry answers with an error', async (t) => {
  const answers = [
    'unauthorized: authentication required',
    'manifest unknown',
    'toomanyrequests: rate limit reached',
    `${GET}: tls: failed to verify certificate: x509: certificate signed by unknown authority`,
  ];
  for (const answer of answers) t.false(await usesLocalImage(answer), answer);
});
