import test from 'ava';
import { PulledImages } from '../../../../node-agent/housekeeping/pulled-images.js';
import { ensureImage } from '../../../../node-agent/pod/image-puller.js';
import { RestartBackOff } from '../../../../node-agent/pod/restart-back-off.js';
import { runtimeLabels } from '../../../../node-agent/pod/runtime-labels.js';
import { RuntimeError } from '../../../../node-agent/containers/container-runtime.js';
import { PLATFORM } from '../../../../schemas/stacks/pod-settings.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('if a pull fails but the image is on the node, the error explains how to use the local image', async (t) => {
  const events: string[] = [];
  const messageFor = async (isPresent: boolean) => {
    const services = {
      clock: new ManualClock(),
      event: (_pod: object, _type: string, reason: string, message: string) => events.push(`${reason}: ${message}`),
      requiredCredentials: async () => undefined,
      runtime: {
        image: async () => (isPresent ? {} : undefined),
        pullImage: async () => {
          throw new RuntimeError('image-not-found', 'pull access denied for shop');
        },
      },
    };
    const pulled = ensureImage(
      services as never,
      { metadata: {}, spec: {} } as never,
      { name: 'c', image: 'shop' },
      new RestartBackOff(),
    );
    return (await t.throwsAsync(pulled))!.message;
  };
  t.is(await messageFor(false), 'pull access denied for shop');
  const hint =
    'pull access denied for shop (an image with this name exists on the node: set imagePullPolicy to IfNotPresent to use it)';
  t.is(await messageFor(true), hint);
  t.is(events.at(-1), `Failed: Failed to pull image "shop": ${hint}`);
});

const config = (registry: string, user: string) =>
  JSON.stringify({ auths: { [registry]: { auth: Buffer.from(`${user}:x`).toString('base64') } } });

/** Returns the users whose credentials are tried for a pull that the registry always denies. */
async function triedBy(secrets: Readonly<Record<string, string>>, logins: readonly string[]) {
  const users: (string | undefined)[] = [];
  const events: string[] = [];
  const secret = async (_namespace: string, name: string) =>
    secrets[name] && { data: { '.dockerconfigjson': Buffer.from(secrets[name]).toString('base64') } };
  const services = {
    clock: new ManualClock(),
    event: (_pod: object, _type: string, reason: string) => events.push(reason),
    config: { secret },
    runtime: {
      image: async () => undefined,
      logins: async () => ({ configs: logins, failures: [] }),
      pullImage: async (_image: string, auth?: { username: string }) => {
        users.push(auth?.username);
        throw new RuntimeError('unauthorized', `no right for ${auth?.username}`);
      },
    },
  };
  const pod = { metadata: { namespace: 'n' }, spec: { imagePullSecrets: [{ name: 'mine' }] } };
  const container = { name: 'c', image: 'shop.example/app' };
  const pulled = ensureImage(services as never, pod as never, container, new RestartBackOff());
  const message = await pulled.then(
    () => undefined,
    (error: Error) => error.message,
  );
  return { users, message, events };
}

test('a pull tries the imagePullSecrets of the pod first, then the registry logins of the node', async (t) => {
  const own = [config('other.example', 'nobody'), '', 'no JSON', config('shop.example', 'machine')];
  const { users, message } = await triedBy({ mine: config('shop.example', 'pod') }, own);
  t.deepEqual(users, ['pod', 'machine']);
  t.is(message, 'no right for pod; next attempt: no right for machine');
});

test('a stale node login falls back to an anonymous pull, and a missing pull secret emits an event', async (t) => {
  const { users, events } = await triedBy({}, [config('shop.example', 'machine')]);
  t.deepEqual(users, ['machine', undefined]);
  t.true(events.includes('FailedToRetrieveImagePullSecret'));
});

test('an image pulled with credentials is pulled again for a pod with different credentials', async (t) => {
  const owners = new Map<string, string[]>();
  const pulls: (string | undefined)[] = [];
  const services = (user: string) => ({
    clock: new ManualClock(),
    event: () => undefined,
    config: { secret: async () => ({ data: { '.dockerconfigjson': btoa(config('shop.example', user)) } }) },
    requiredCredentials: async (name: string) => owners.get(name),
    recordPull: async (name: string, _id: string, _previousId: unknown, by: string) =>
      owners.set(name, [...(owners.get(name) ?? []), by]),
    runtime: {
      image: async () => (pulls.length > 0 ? { id: 'i' } : undefined),
      pullImage: async (_image: string, auth?: { username: string }) => {
        pulls.push(auth?.username);
        if (auth?.username === 'stranger') throw new RuntimeError('unauthorized', 'not yours');
        return { id: 'i' };
      },
    },
  });
  const pod = { metadata: { namespace: 'n' }, spec: { imagePullSecrets: [{ name: 'mine' }] } };
  const container = { name: 'c', image: 'shop.example/app:1' };
  const start = (user: string) => ensureImage(services(user) as never, pod as never, container, new RestartBackOff());
  await start('ann');
  await start('ann');
  await t.throwsAsync(start('stranger'), { message: 'not yours' });
  await start('bob');
  await start('bob');
  t.deepEqual(pulls, ['ann', 'stranger', 'bob']);
});

test('only a node in a site allows a pull more time without progress than the runtime does', async (t) => {
  const limits: (number | undefined)[] = [];
  const pullImage = async (_image: string, _auth: unknown, _onProgress: unknown, silenceMs?: number) => {
    limits.push(silenceMs);
    return {};
  };
  const runtime = { image: async () => undefined, pullImage };
  for (const isInSite of [() => false, () => true]) {
    const services = { clock: new ManualClock(), event: () => {}, recordPull: async () => {}, runtime, isInSite };
    await ensureImage(
      services as never,
      { metadata: {}, spec: {} } as never,
      { name: 'c', image: 'shop' },
      new RestartBackOff(),
    );
  }
  t.deepEqual(limits, [undefined, 900_000]);
});

test('a Secret whose login was rotated keeps its access to an image while the registry is down', async (t) => {
  const clock = new ManualClock();
  const pulled = new PulledImages({ exists: () => false, read: async () => '{}', write: async () => {} }, clock);
  let image: object | undefined;
  const runtime = {
    image: async () => image,
    pullImage: async () => {
      if (image) throw new RuntimeError('pull-failed', 'connection refused');
      return (image = { id: 'i' });
    },
  };
  const start = (uid: string, user: string, registry = 'shop.example'): Promise<object> => {
    const secret = { metadata: { uid }, data: { '.dockerconfigjson': btoa(config(registry, user)) } };
    const services = {
      clock,
      runtime,
      event: () => {},
      config: { secret: async () => secret },
      recordPull: pulled.recordPull.bind(pulled),
      requiredCredentials: pulled.requiredCredentials.bind(pulled),
    };
    const pod = { metadata: {}, spec: { imagePullSecrets: [{ name: 'mine' }] } };
    return ensureImage(services as never, pod as never, { name: 'c', image: 'shop.example/a:1' }, new RestartBackOff());
  };
  for (const uid of ['first', 'copy']) {
    await start(uid, 'ann');
    await t.notThrowsAsync(start(uid, 'rotated'));
  }
  await t.throwsAsync(start('stranger', 'rotated'), { message: /^connection refused/ });
  await t.throwsAsync(start('first', 'ann', 'other.example'), { message: /^connection refused/ });
  for (let copy = 0; copy < 120; copy++) await start(`copy-${copy}`, 'ann');
});

test("the service's image is pulled again if the node has it only for another platform", async (t) => {
  const pulls: unknown[] = [];
  const services = {
    clock: new ManualClock(),
    event() {},
    recordPull() {},
    requiredCredentials: async () => undefined,
    runtime: {
      image: async (_reference: string, platform?: string) => (platform ? { lacksPlatform: true } : {}),
      pullImage: async (...args: unknown[]) => ({ id: String(pulls.push([args[0], args[4]])) }),
    },
  };
  const main = { name: 'db', image: 'db:1' };
  const pod = { metadata: { annotations: { [PLATFORM]: 'linux/amd64' } }, spec: { containers: [main] } };
  for (const container of [main, { ...main, imagePullPolicy: 'Never' as const }, { name: 'debug', image: 'tools:1' }])
    await ensureImage(services as never, pod as never, container, new RestartBackOff());
  t.deepEqual(pulls, [['db:1', 'linux/amd64']]);
});

test('an image that is never pulled is found by its ID after a prune has removed its tag', async (t) => {
  const id = `sha256:${'ab'.repeat(32)}`;
  const ensure = (image: string, previous?: object, credentials?: string[]) => {
    const services = {
      event() {},
      requiredCredentials: async () => credentials,
      runtime: { image: async (name: string) => (id.startsWith(name) ? { id } : undefined) },
    };
    const container = { name: 'c', image, imagePullPolicy: 'Never' } as const;
    const pod = { metadata: {}, spec: {} };
    return ensureImage(services as never, pod as never, container, new RestartBackOff(), previous as never);
  };
  const ran = { imageId: id, labels: { [runtimeLabels.image]: 'shop:1' } };
  t.like(await ensure('shop:abababababab'), { id });
  t.like(await ensure('shop:1', ran), { id });
  await t.throwsAsync(ensure('shop:2', ran), { message: /not present/ });
  await t.throwsAsync(ensure('shop:abababababab', undefined, ["another team's login"]), { message: /not present/ });
});
