import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { createWebhookPoster } from '../../../../server/webhooks/webhook-poster.js';
import { forwardProxy } from '../../../harness/servers/forward-proxy.js';
import { webhookServer } from '../../../harness/servers/webhook-server.js';

test("a webhook is called as its kubeconfig's `as`, which must be valid, and gets no credentials without TLS", async (t) => {
  const server = createServer(({ headersDistinct }, response) => response.end(JSON.stringify(headersDistinct)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const file = path.join(mkdtempSync(path.join(tmpdir(), 'troupe-webhook-')), 'kubeconfig');
  t.teardown(() => rmSync(path.dirname(file), { recursive: true }));
  t.teardown(() => void server.close());
  const posterAs = (user: object) => {
    const cluster = { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
    writeFileSync(file, JSON.stringify({ clusters: [{ cluster }], users: [{ user }] }));
    return createWebhookPoster(file, ['http:']);
  };
  const echo = await posterAs({ as: 'jane', 'as-groups': ['a', 'b'] })(Buffer.from('{}'), 60_000);
  t.like(JSON.parse(String(echo)), { 'impersonate-user': ['jane'], 'impersonate-group': ['a', 'b'] });
  t.throws(() => posterAs({ 'as-groups': ['a'] }), { message: /need a user name/ });
  for (const user of [{ token: 't' }, { username: 'jane' }])
    t.throws(() => posterAs(user), { message: /not sent without TLS/ });
});

test("a webhook's tls-server-name, proxy-url, password and tokenFile apply, and unused credentials are refused", async (t) => {
  const { port, caBundle } = await webhookServer(t, {
    '/': (response) => void response.end(response.req.headers.authorization),
  });
  const file = path.join(mkdtempSync(path.join(tmpdir(), 'troupe-webhook-')), 'kubeconfig');
  t.teardown(() => rmSync(path.dirname(file), { recursive: true }));
  const post = async (fields: object, more: object = {}): Promise<string> => {
    const cluster = { server: `https://127.0.0.1:${port}/`, 'certificate-authority-data': caBundle, ...fields };
    const user = { username: 'jane', password: 'secret', ...more };
    writeFileSync(file, JSON.stringify({ clusters: [{ cluster }], users: [{ user }] }));
    return String(await createWebhookPoster(file)(Buffer.from('{}'), 60_000));
  };
  for (const name of ['hook.default.svc', '127.0.0.1', ''])
    t.is(await post({ 'tls-server-name': name }), `Basic ${btoa('jane:secret')}`);
  await t.throwsAsync(post({ 'tls-server-name': 'other.test' }), { message: /does not match/ });
  const proxy = await forwardProxy(t, port);
  t.is(await post({ 'proxy-url': proxy.url }, { username: '', token: 't' }), 'Bearer t');
  t.deepEqual(proxy.targets, [`127.0.0.1:${port}`]);
  writeFileSync(path.join(path.dirname(file), 'token'), 'in-file\n');
  t.is(await post({}, { username: '', token: 't', tokenFile: 'token' }), 'Bearer in-file');
  for (const field of ['exec', 'auth-provider', 'token-file'])
    await t.throwsAsync(post({}, { [field]: {} }), { message: new RegExp(`cannot use ${field}: replace it`) });
  await t.throwsAsync(post({}, { token: 't' }), { message: /both a token and a username/ });
});
