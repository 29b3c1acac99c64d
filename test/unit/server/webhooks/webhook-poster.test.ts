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
import { stderr } from '../../../../server/process/terminal.js';

test("a webhook is called as its kubeconfig's `as`, which must be valid", async (t) => {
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
});

test.serial(
  "a webhook's tls-server-name, proxy-url and password apply, and each ignored field gets a warning",
  async (t) => {
    const { port, caBundle } = await webhookServer(t, {
      '/': (response) => void response.end(response.req.headers.authorization),
    });
    const file = path.join(mkdtempSync(path.join(tmpdir(), 'troupe-webhook-')), 'kubeconfig');
    t.teardown(() => rmSync(path.dirname(file), { recursive: true }));
    const warnings: string[] = [];
    stderr.line = (text) => warnings.push(text) > 0;
    t.teardown(() => void Reflect.deleteProperty(stderr, 'line'));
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
    t.is(await post({ 'proxy-url': proxy.url }, { token: 't', exec: {}, 'auth-provider': {} }), 'Bearer t');
    t.deepEqual(proxy.targets, [`127.0.0.1:${port}`]);
    t.deepEqual(
      warnings.map((text) => text.split(': ')[2]),
      ['exec', 'auth-provider', 'username'].map((field) => `${field} is ignored`),
    );
  },
);
