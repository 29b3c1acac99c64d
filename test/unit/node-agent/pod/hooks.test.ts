import test from 'ava';
import { hookFailure, runHook } from '../../../../node-agent/pod/hooks.js';
import type { HttpProbeRequest } from '../../../../node-agent/probes/probe-transport.js';
import type { Pod } from '../../../../schemas/meta/object.js';

const pod = { metadata: { name: 'web', namespace: 'shop', uid: 'u' }, spec: {} } as unknown as Pod;
const container = { name: 'c', image: 'i' };

for (const [handler, expected] of [
  [{ exec: { command: ['sh', '-c', 'exit 3'] } }, 'Exec lifecycle hook ([sh -c exit 3])'],
  [{ httpGet: { path: '/up', port: 80 } }, 'HTTP lifecycle hook (/up)'],
  [{ sleep: { seconds: 5 } }, 'Sleep lifecycle hook (5)'],
] as const)
  test(`a failed hook is reported as ${expected}`, (t) => {
    const told = hookFailure(pod, container, handler as never, new Error('why'));
    t.is(told, `${expected} for Container "c" in Pod "web_shop(u)" failed - error: why`);
  });

test('an HTTPS hook that gets an HTTP response is retried over HTTP without the Authorization header', async (t) => {
  const asked: HttpProbeRequest[] = [];
  const http = async (request: HttpProbeRequest) => {
    asked.push(request);
    if (request.scheme === 'https') throw new Error('http: server gave HTTP response to HTTPS client');
    return { status: 500, body: '' };
  };
  const httpHeaders = [{ name: 'Authorization', value: 'secret' }];
  const handler = { httpGet: { scheme: 'HTTPS' as const, path: '/', port: 80, httpHeaders } };
  const services: any = { transport: { http }, clock: undefined, runtime: undefined };
  const warnings: string[] = [];
  const warn = (reason: string, message: string) => void warnings.push(`${reason}: ${message}`);
  await runHook(services, handler, { container, id: 'id', podIP: '10.0.0.5', warn });
  const why = 'request to HTTPS lifecycle hook 10.0.0.5:80 got HTTP response, retry with HTTP succeeded';
  t.deepEqual(warnings, [`LifecycleHTTPFallback: ${why}`]);
  t.deepEqual(
    asked.map(({ scheme, headers }) => [scheme, headers.map(([name]) => name)]),
    [
      ['https', ['Authorization', 'User-Agent', 'Accept']],
      ['http', ['User-Agent', 'Accept']],
    ],
  );
});
