import test from 'ava';
import {
  BootstrapTokensController,
  detachedSignature,
} from '../../../../../actors/controllers/access/bootstrap-tokens-controller.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const encoded = (data: Readonly<Record<string, string>>) =>
  Object.fromEntries(Object.entries(data).map(([key, text]) => [key, Buffer.from(text).toString('base64')]));

const aToken = (id: string, more: Readonly<Record<string, string>> = {}) => ({
  metadata: { name: `bootstrap-token-${id}`, namespace: 'kube-system' },
  type: 'bootstrap.kubernetes.io/token',
  data: encoded({ 'token-id': id, 'token-secret': '0123456789abcdef', 'usage-bootstrap-signing': 'true', ...more }),
});

async function start() {
  const stage = new Stage();
  const controller = new BootstrapTokensController();
  await stage.start(controller);
  const metadata = { name: 'cluster-info', namespace: 'kube-public' };
  stage.store.put('configmaps', { metadata, data: { kubeconfig: 'one', mine: 'x' } });
  const signed = async () => {
    await stage.run(controller);
    return stage.get('configmaps', 'kube-public', 'cluster-info').data;
  };
  return { stage, signed };
}

test('the detached JWS signature matches what kubeadm expects', (t) => {
  const content = 'Hello from the other side. I must have called a thousand times.';
  const signature = 'eyJhbGciOiJIUzI1NiIsImtpZCI6Impvc2h1YSJ9..VShe2taLd-YTrmWuRkcL_8QTNDHYxQIEBsAYYiIj1_8';
  t.is(detachedSignature(content, { id: 'joshua', secret: 'my voice is my passcode' }), signature);
});

test('cluster-info is signed with each signing token, re-signed on change, and loses stale signatures', async (t) => {
  const { stage, signed } = await start();
  t.deepEqual(await signed(), { kubeconfig: 'one', mine: 'x' });
  stage.store.put('secrets', aToken('aaaaaa'));
  stage.store.put('secrets', aToken('bbbbbb', { 'usage-bootstrap-signing': 'false' }));
  const token = { id: 'aaaaaa', secret: '0123456789abcdef' };
  const signature = detachedSignature('one', token);
  t.deepEqual(await signed(), { kubeconfig: 'one', mine: 'x', 'jws-kubeconfig-aaaaaa': signature });
  const { metadata } = stage.get('configmaps', 'kube-public', 'cluster-info');
  stage.store.put('configmaps', { metadata, data: { kubeconfig: 'two', 'jws-kubeconfig-aaaaaa': signature } });
  t.deepEqual(await signed(), { kubeconfig: 'two', 'jws-kubeconfig-aaaaaa': detachedSignature('two', token) });
  stage.store.remove('secrets', 'kube-system/bootstrap-token-aaaaaa');
  t.deepEqual(await signed(), { kubeconfig: 'two' });
});

test('an expired bootstrap token is deleted together with its signature', async (t) => {
  const { stage, signed } = await start();
  const expiration = new Date(stage.clock.now() + 1000).toISOString();
  stage.store.put('secrets', aToken('aaaaaa', { expiration }));
  t.truthy((await signed())['jws-kubeconfig-aaaaaa']);
  t.deepEqual(
    stage.outcomes.find(({ kind }) => kind === 'again'),
    { kind: 'again', afterMs: 1000 },
  );
  await stage.clock.advance(1000);
  stage.queue.add('kube-system/bootstrap-token-aaaaaa');
  t.deepEqual(await signed(), { kubeconfig: 'one', mine: 'x' });
  t.is(stage.list('secrets').length, 0);
});
