import test from 'ava';
import { podEndpointOf } from '../../../../../features/monitoring/api/pod-endpoint.js';
import type { Pod } from '../../../../../schemas/meta/object.js';

function endpointOf(settings: Readonly<Record<string, string>>, hostNetwork = false) {
  const annotations = Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [`prometheus.io/${key}`, value]),
  );
  const ports = [
    { name: 'http', containerPort: 80 },
    { name: 'metrics', containerPort: 9100 },
  ];
  return podEndpointOf({ metadata: { annotations }, spec: { hostNetwork, containers: [{ ports }] } } as unknown as Pod);
}

test('a pod is scraped on the annotated port, or else on the one called metrics', (t) => {
  t.deepEqual(endpointOf({}), { port: 9100, path: '/metrics', isTls: false });
  t.deepEqual(endpointOf({ port: 'http', path: '/m?x=1', scheme: 'https' }), { port: 80, path: '/m?x=1', isTls: true });
  t.like(endpointOf({ port: '8080' }), { port: 8080 });
});

test('invalid annotations are refused with the reason', (t) => {
  for (const port of ['0', '65536', 'other', '80 ']) t.regex(endpointOf({ port }) as string, /prometheus.io\/port/);
  for (const path of ['metrics', '/a b', '/a\r\nHost: b'])
    t.regex(endpointOf({ path }) as string, /prometheus.io\/path/);
  t.regex(endpointOf({ scheme: 'ftp' }) as string, /prometheus.io\/scheme/);
});

test('a pod on the host network is scraped only on ports that it declares', (t) => {
  t.like(endpointOf({ port: '80' }, true), { port: 80 });
  t.regex(endpointOf({ port: '6379' }, true) as string, /must declare port 6379/);
});
