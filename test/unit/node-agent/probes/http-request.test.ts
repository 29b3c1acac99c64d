import test from 'ava';
import { httpRequest } from '../../../../node-agent/probes/http-request.js';

const container = { name: 'c', image: 'i', ports: [{ name: 'web', containerPort: 8080 }] };
const requestOf = (get: object) => httpRequest({ port: 'web', ...get }, container, '10.0.0.5', 1_000, 'probe');

for (const [path, expected] of [
  ['/healthz?deep=1&a=b#part', '/healthz?deep=1&a=b'],
  ['ready', '/ready'],
  ['/a b/ü', '/a%20b/%C3%BC'],
  ['/a%2Fb', '/a%2Fb'],
  ['/100%?x', '/100%25%3Fx'],
] as const)
  test(`a probe with the path ${path} requests ${expected}`, (t) => t.is(requestOf({ path }).path, expected));

test('repeated headers are all sent, and an empty value removes a default header', (t) => {
  const header = (name: string, value: string) => ({ name, value });
  const httpHeaders = [header('x-a', '1'), header('X-A', '2'), header('accept', '')];
  t.deepEqual(requestOf({ httpHeaders }).headers, [
    ['X-A', '1'],
    ['X-A', '2'],
    ['User-Agent', 'kube-probe/1.37'],
  ]);
});
