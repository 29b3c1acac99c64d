/** What admission plugins see of proxy and stream requests, and when. */
import { PassThrough } from 'node:stream';
import test, { type ExecutionContext } from 'ava';
import { GatewayCore } from '../../../../gateway/gateway-server.js';
import type { AdmissionPlugin } from '../../../../runtime/writes/admission-plugin.js';
import { StatusError } from '../../../../schemas/errors.js';
import { startStage } from '../../../harness/stage/stage.js';
import { ADMIN } from '../../../harness/stage/gateway-fakes.js';
import { requesterOf, gatewayOptions } from '../../../harness/stage/on-stage.js';

const HOME = '/api/v1/namespaces/default';
const unreached = () => Promise.reject(new Error('it was let through'));

async function refusing(t: ExecutionContext) {
  const seen: unknown[] = [];
  const plugIn: AdmissionPlugin = {
    name: 'NoConnections',
    handles: ({ operation }) => operation === 'CONNECT',
    check({ object }) {
      seen.push(object);
      throw new StatusError(403, 'Forbidden', 'not here');
    },
  };
  const { controlPlane } = await startStage({ plugins: [plugIn] });
  t.teardown(() => controlPlane.stop());
  const [proxy, podStreams] = [
    { pass: unreached, upgrade: unreached },
    { log: unreached, upgrade: unreached },
  ];
  return { seen, core: new GatewayCore({ ...gatewayOptions(controlPlane), proxy, podStreams }) };
}

test('a proxy request is denied before its target is resolved, and plugins see no query in the path', async (t) => {
  const { seen, core } = await refusing(t);
  for (const target of [`${HOME}/pods/a/proxy/%61dmin?x=1`, `${HOME}/services/a/proxy/`, '/api/v1/nodes/a/proxy'])
    t.like(await requesterOf(core)('GET', target), { status: 403, body: { message: 'not here' } }, target);
  t.deepEqual(seen, [
    { kind: 'PodProxyOptions', apiVersion: 'v1', path: '/admin' },
    { kind: 'ServiceProxyOptions', apiVersion: 'v1', path: '/' },
    { kind: 'NodeProxyOptions', apiVersion: 'v1' },
  ]);
});

test('a stream is denied before its pod is looked up', async (t) => {
  const { core } = await refusing(t);
  for (const subresource of ['exec', 'attach', 'portforward', 'proxy/']) {
    const target = `${HOME}/pods/a/${subresource}`;
    const request = { method: 'POST', target, headers: {}, body: undefined, identity: ADMIN };
    await t.throwsAsync(core.server.upgrade(request, new PassThrough(), new Uint8Array()), { message: 'not here' });
  }
});
