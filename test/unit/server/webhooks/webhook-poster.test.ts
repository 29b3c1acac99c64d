import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { createWebhookPoster } from '../../../../server/webhooks/webhook-poster.js';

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
