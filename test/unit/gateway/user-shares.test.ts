/** One team, with any number of service accounts, cannot use up what a gateway holds open. */
import test from 'ava';
import { setImmediate } from 'node:timers/promises';
import { MemoryBus } from '../../../bus/memory-bus.js';
import type { BusStream } from '../../../bus/stream.js';
import { memberStreamSubject } from '../../../bus/subjects.js';
import type { User } from '../../../gateway/access/user.js';
import { OidcClient } from '../../../features/dashboard/server/oidc-client.js';
import { relayMember } from '../../../features/federation/api/relay-member.js';
import { HttpProxy } from '../../../gateway/streams/proxy/http-proxy.js';
import { streamLimits } from '../../../gateway/streams/stream-limits.js';
import { Stage } from './streams/stage.js';

const account = (i: number) => ({ name: `system:serviceaccount:team:a${i}`, groups: [] });
const jane = { name: 'jane', groups: [] };
const request = { method: 'GET', target: '/log', headers: {}, body: undefined, identity: undefined };

test('a team that follows many logs leaves streams to others, and gets its own back', async (t) => {
  const streams: BusStream[] = [];
  const stage = new Stage((_, stream) => {
    streams.push(stream);
    return stream.write(1, Buffer.from('line'));
  });
  const follow = (user: User) => stage.gateway.log({ ...stage.call(request), user });
  await Promise.all(Array.from({ length: streamLimits.nodeStreamsMax }, (_, i) => follow(account(i))));
  await t.throwsAsync(follow(account(-1)), { code: 429 });
  t.is((await follow(jane)).status, 200);
  for (const stream of streams) stream.close();
  await setImmediate();
  t.is((await follow(account(-1))).status, 200);
});

test("a team's hanging proxy requests leave connections to others", async (t) => {
  const bus = new MemoryBus();
  bus.serveStreams(
    memberStreamSubject('eu'),
    (_, stream) => void stream.write(1, Buffer.from('HTTP/1.1 200 OK\r\n\r\n')),
  );
  const proxy = new HttpProxy(bus, 1);
  const target = { member: 'eu', open: { user: '', groups: [] }, isTls: false, host: 'eu' };
  const pass = (user: User) => proxy.pass({ request, user, target, prefix: '', path: '/' });
  await pass(account(0));
  await t.throwsAsync(pass(account(1)), { code: 429 });
  t.is((await pass(jane)).status, 200);
});

test("a team's watches in a member leave requests to others", async (t) => {
  const [hub, member] = [new MemoryBus(), new MemoryBus()];
  const users: string[] = [];
  member.serveStreams(memberStreamSubject('eu'), (open) => void users.push((open as { user: string }).user));
  relayMember('eu', member, hub, () => 0);
  for (const { name } of [...Array.from({ length: 600 }, (_, i) => account(i)), jane])
    await hub.openStream(memberStreamSubject('eu'), { user: name });
  await setImmediate();
  t.deepEqual(users.slice(499), [account(499).name, 'jane']);
});

test("strangers' logins do not keep a session from being refreshed", async (t) => {
  const url = 'https://issuer.test';
  const body = Buffer.from(JSON.stringify({ issuer: url, token_endpoint: url, id_token: 'new' }));
  const issuer = () => ({ url, discoveryUrl: url, caPem: undefined });
  const client = new OidcClient(
    { clientId: 'c', clientSecret: () => undefined, scopes: undefined, redirectUrl: url, issuer },
    async ({ form }) => (form?.has('code') ? new Promise<never>(() => {}) : { status: 200, body }),
    { monotonic: () => 0 },
  );
  await t.throwsAsync(Promise.all(Array.from({ length: 100 }, () => client.redeem('x', 'y'))), { code: 429 });
  t.is((await client.refresh('old')).idToken, 'new');
});
