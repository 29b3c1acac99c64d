import test from 'ava';
import { SecretTokensController } from '../../../../../actors/controllers/access/secret-tokens-controller.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const text = (base64: string) => Buffer.from(base64, 'base64').toString();
const base64 = (plain: string) => Buffer.from(plain).toString('base64');

const anAccount = (uid = 'uid-robot') => ({
  apiVersion: 'v1',
  kind: 'ServiceAccount',
  metadata: { name: 'robot', namespace: 'default', uid },
});

const aSecret = (more: object = {}, annotations: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: {
    name: 'robot-token',
    namespace: 'default',
    annotations: { 'kubernetes.io/service-account.name': 'robot', ...annotations },
  },
  type: 'kubernetes.io/service-account-token',
  ...more,
});

async function start() {
  const stage = new Stage();
  const asked: any[] = [];
  const tokens = {
    issue: async (subject: any) => {
      asked.push(subject);
      return { token: `token ${asked.length}` };
    },
  };
  const controller = new SecretTokensController(tokens, 'CA');
  await stage.start(controller);
  const run = async () => {
    await stage.run(controller);
    return stage.get('secrets', 'default', 'robot-token');
  };
  return { stage, asked, run };
}

test('a service account token Secret gets its token once, and its ca.crt is kept up to date', async (t) => {
  const { stage, asked, run } = await start();
  stage.store.put('serviceaccounts', anAccount());
  stage.store.put('secrets', aSecret({ data: { mine: base64('x') } }));
  const { data, metadata } = await run();
  const filled = { mine: 'x', token: 'token 1', namespace: 'default', 'ca.crt': 'CA' };
  t.deepEqual(Object.fromEntries(Object.entries(data).map(([key, value]) => [key, text(value as string)])), filled);
  t.is(metadata.annotations['kubernetes.io/service-account.uid'], 'uid-robot');
  t.like(asked[0], { namespace: 'default', serviceAccount: 'robot', secret: { name: 'robot-token' } });

  stage.store.put('secrets', { ...(await run()), data: { ...data, 'ca.crt': base64('old') } });
  t.deepEqual((await run()).data, data);
});

for (const [title, annotations, remove] of [
  ['whose ServiceAccount is deleted', {}, true],
  ['whose ServiceAccount never existed', {}, false],
  ['of an earlier ServiceAccount with the same name', { 'kubernetes.io/service-account.uid': 'uid-old' }, false],
] as const) {
  test(`a Secret ${title} is deleted`, async (t) => {
    const { stage, run } = await start();
    if (remove || 'kubernetes.io/service-account.uid' in annotations) stage.store.put('serviceaccounts', anAccount());
    stage.store.put('secrets', aSecret({}, annotations));
    if (remove) {
      t.truthy(await run());
      stage.store.remove('serviceaccounts', 'default/robot');
    }
    t.is(await run(), undefined);
  });
}

test('Secrets of other types are ignored', async (t) => {
  const { stage, run } = await start();
  stage.store.put('secrets', aSecret({ type: 'Opaque' }));
  t.is((await run()).data, undefined);
  t.is(stage.outcomes.length, 0);
});
