import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import test from 'ava';
import { callDestination, type DestinationDependencies } from '../../../../runtime/services/destination-call.js';
import { explainRefusal } from '../../../../runtime/services/explain-refusal.js';
import type { DestinationSpec } from '../../../../schemas/monitoring/destination-schema.js';

test('the message of an error is kept, but no page and no other data', (t) => {
  const cases = {
    '{"message": "Cannot send an empty message", "code": 50006}': 'Cannot send an empty message',
    '{"error": {"code": 400, "message": "Unknown name"}}': 'Unknown name',
    '{"error": "a\\nb\\u001b"}': 'a\\x0ab\\x1b',
    '"invalid label set"\n': 'invalid label set',
    no_service: 'no_service',
    '<html>Log in</html>': '',
    'user: root\npassword: x': '',
    '{"password": "x"}': '',
    '{"password": "x': '',
    ['x'.repeat(300)]: 'x'.repeat(200),
    ['x'.repeat(9_000)]: '',
  };
  for (const [body, expected] of Object.entries(cases)) t.is(explainRefusal(body, []), expected);
});

test('a secret is removed in each spelling, also where the text is cut', (t) => {
  const secrets = ['https://chat.test/api/hooks/T0KEN123?key=a1%2Fb2c3'];
  t.is(explainRefusal('Cannot POST /api/hooks/T0KEN123 with a1/b2c3', secrets), 'Cannot POST /api/hooks/*** with ***');
  t.is(explainRefusal(`${'x'.repeat(195)}T0KEN123`, secrets), `${'x'.repeat(195)}***`);
});

test('only a server that a Secret names is quoted, without its credentials', async (t) => {
  const server = createServer(({ url, headers }, response) =>
    response.writeHead(403).end(`${headers.authorization?.slice(7)} may not post to ${url}`),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/hook/T0KEN123`;
  const secret = { object: { data: { url: btoa(url), authorization: btoa('Bearer abc') } } };
  const deps = { caches: { of: async () => ({ get: () => secret }) } } as unknown as DestinationDependencies;
  const explanationOf = async (spec: DestinationSpec) =>
    (await callDestination(deps, spec, { path: '', contentType: 'text/plain', body: '', timeoutMs: 60_000 }))
      .explanation;
  t.is(await explanationOf({ secretName: 'chat' }), '*** may not post to /hook/***');
  t.is(await explanationOf({ url }), undefined);
});
