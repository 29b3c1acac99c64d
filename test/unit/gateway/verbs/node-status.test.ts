import test from 'ava';
import type { ApiResponse } from '../../../../gateway/api-request.js';
import type { ProxyCall } from '../../../../gateway/proxy-port.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { startStage } from '../../../harness/stage/stage.js';
import { aGateway } from '../../../harness/stage/on-stage.js';

/** A gateway whose node `n1` responds with `response`. */
async function aNodeThatSends(response: ApiResponse) {
  const { controlPlane } = await startStage();
  await controlPlane.clientFor('test').create('nodes', { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n1' } });
  const passed = Promise.withResolvers<ProxyCall>();
  const pass = async (call: ProxyCall) => {
    passed.resolve(call);
    return response;
  };
  const clock = new ManualClock();
  const gateway = aGateway(controlPlane, { proxy: { pass, upgrade: async () => {} }, clock });
  return { passed: passed.promise, clock, gateway };
}

test('nodes/network passes only its filters to the node, and only the body back', async (t) => {
  const headers = { 'content-type': 'text/html', 'set-cookie': 'a=b' };
  const { passed, gateway } = await aNodeThatSends({ status: 200, headers, body: Buffer.from('{"node":"n1"}') });
  const target = `/api/v1/nodes/n1/network?service=${encodeURIComponent('a/b HTTP/1.1\r\n')}&other=1`;
  const answer = await gateway('GET', target, undefined, { cookie: 'secret' });
  t.deepEqual(answer, { status: 200, headers: { 'content-type': 'application/json' }, body: { node: 'n1' } });
  const { path, request } = await passed;
  t.deepEqual([path, request.headers], ['/network?namespace=&service=a%2Fb+HTTP%2F1.1%0D%0A', {}]);
  t.is((await gateway('POST', '/api/v1/nodes/n1/edge')).status, 405);
  t.is((await gateway('GET', '/api/v1/nodes/n1:22/edge')).status, 404);
});

test('a node that never finishes its response causes a timeout, and the connection is closed', async (t) => {
  const closed = Promise.withResolvers<void>();
  const run: ApiResponse['run'] = (sink) => sink.onClose(closed.resolve);
  const { passed, clock, gateway } = await aNodeThatSends({ status: 200, headers: {}, run });
  const answer = gateway('GET', '/api/v1/nodes/n1/edge');
  await passed;
  await clock.advance(30_000);
  t.like((await answer).body, { code: 504, reason: 'Timeout' });
  await closed.promise;
});

test('a response that is too large is refused', async (t) => {
  const chunk = new Uint8Array(1024 ** 2);
  const run: ApiResponse['run'] = (sink) => {
    while (sink.write(chunk));
  };
  const { gateway } = await aNodeThatSends({ status: 200, headers: {}, run });
  t.like((await gateway('GET', '/api/v1/nodes/n1/edge')).body, {
    code: 503,
    message: 'the response of node n1 is too large',
  });
});

test('nodes/edge passes a bounded list of pools for the node to connect to', async (t) => {
  const { passed, gateway } = await aNodeThatSends({ status: 200, headers: {}, body: Buffer.from('{}') });
  t.is((await gateway('GET', `/api/v1/nodes/n1/edge?probe=${'a,'.repeat(16)}a`)).status, 400);
  t.is((await gateway('GET', '/api/v1/nodes/n1/edge?probe=shop.web.80,shop.api.80&other=1')).status, 200);
  t.is((await passed).path, '/edge?probe=shop.web.80%2Cshop.api.80');
});
