/** The relay with a bucket in memory that allows everything. test/checks/applications/backups has real servers. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import test, { type ExecutionContext } from 'ava';
import { MemoryBus } from '../../../../../bus/memory-bus.js';
import { RelaySockets } from '../../../../../features/backups/node/relay-sockets.js';
import { JobRelay } from '../../../../../features/backups/relay/job-relay.js';
import { ForegroundClock } from '../../../../../runtime/process/clock.js';
import { SystemRandom } from '../../../../../runtime/process/random.js';

const OWN = 'volumes/shop/db/1';
const credentials = { AWS_ACCESS_KEY_ID: 'hidden-id', AWS_SECRET_ACCESS_KEY: 'hidden-key' };

const hashOf = (content: string): string => createHash('sha256').update(content).digest('hex');
const fileOf = (type: string, content: string): string => `${OWN}/${type}/${hashOf(content)}`;

async function answerAsBucket(objects: Map<string, string>, call: IncomingMessage, response: ServerResponse) {
  const key = call.url!.replace('/bucket/', '').replace(/\/data\/..\//, '/data/');
  const body = await text(call).catch(() => undefined);
  if (call.method === 'PUT' && body !== undefined) objects.set(key, body);
  if (call.method === 'DELETE') objects.delete(key);
  const found = call.method === 'GET' ? objects.get(key) : '';
  response.statusCode = found === undefined ? 404 : 200;
  response.end(found);
}

async function aJob(t: ExecutionContext, mayAdd = true) {
  const objects = new Map([
    ['cluster/config', 'old'],
    [`${OWN}/config`, 'old'],
    ...['data', 'index', 'keys', 'snapshots'].map((type) => [fileOf(type, 'old'), 'old'] as const),
  ]);
  const bucket = createServer((call, response) => void answerAsBucket(objects, call, response));
  await once(bucket.listen(0, '127.0.0.1'), 'listening');
  const target = `s3:http://127.0.0.1:${(bucket.address() as AddressInfo).port}/bucket`;
  const ports = { bus: new MemoryBus(), clock: new ForegroundClock(), random: new SystemRandom() };
  const accesses = [{ target, credentials, repository: OWN, password: 'word' }];
  const relay = new JobRelay(ports, { node: 'm2', accesses, mayAdd });
  const access = relay.accesses[0]!;
  const [opened, ended] = [Promise.withResolvers<Record<string, string>>(), Promise.withResolvers<void>()];
  const job = new RelaySockets(ports.bus, 'm2').use(access.relay!, async (socket) => {
    opened.resolve((await socket.connect(access)).env);
    await ended.promise;
  });
  t.teardown(async () => {
    ended.resolve();
    await job;
    relay.close();
    bucket.close();
  });
  const env = await opened.promise;
  const socketPath = env['RESTIC_REPOSITORY']!.split(':')[2]!.slice('//'.length);
  const send = async (method: string, path: string, body?: string): Promise<string> => {
    const sent = request({ socketPath, method, path: `/${path}` }).end(body);
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    return `${response.statusCode} ${await text(response)}`.trim();
  };
  return { objects, before: new Map(objects), relay, known: JSON.stringify([access, env]), send };
}

test('a worker reads and adds files and removes locks, without the credentials', async (t) => {
  const { objects, known, send } = await aJob(t);
  t.notRegex(known, /hidden/);
  t.is(await send('GET', fileOf('data', 'old')), '206 old');
  for (const type of ['data', 'index', 'locks', 'snapshots']) {
    t.is(await send('POST', fileOf(type, 'new'), 'new'), '200');
    t.is(objects.get(fileOf(type, 'new')), 'new');
  }
  t.is(await send('DELETE', fileOf('locks', 'new')), '200');
  t.false(objects.has(fileOf('locks', 'new')));
});

test('a worker cannot delete or replace a file, add a key or a false file, or leave its repository', async (t) => {
  const { objects, before, send } = await aJob(t);
  for (const path of [...before.keys(), `${OWN}/../../../../cluster/config`]) {
    t.is(await send('DELETE', path), '403', path);
    t.is(await send('POST', path, 'new'), '403', path);
  }
  t.is(await send('GET', 'cluster/config'), '403');
  t.is(await send('POST', fileOf('keys', 'new'), 'new'), '403');
  t.is(await send('POST', fileOf('data', 'new'), 'false'.repeat(100_000)), '403');
  t.deepEqual(objects, before);
});

test('a job can add only a limited number of small packs and indexes', async (t) => {
  const { objects, before, send } = await aJob(t);
  const add = (type: string, content: string) => send('POST', fileOf(type, content), content);
  for (let count = 0; count < 500; count++) await add(count % 2 === 0 ? 'data' : 'index', `junk ${count}`);
  t.deepEqual([await add('data', 'more'), await add('index', 'more')], ['403', '403']);
  t.is(objects.size, before.size + 500);
  t.is(await add('data', 'full'.repeat(1024 ** 2)), '200');
});

test('a download can write nothing', async (t) => {
  const { objects, before, send } = await aJob(t, false);
  t.is(await send('GET', `${OWN}/config`), '206 old');
  for (const type of ['data', 'locks']) t.is(await send('POST', fileOf(type, 'new'), 'new'), '403');
  t.deepEqual(objects, before);
});

test('a job leaves only the snapshot that it reports, and cannot get an earlier one removed by repeating it', async (t) => {
  const { objects, before, relay, send } = await aJob(t);
  for (const content of ['old', 'invented', 'new'])
    t.is(await send('POST', fileOf('snapshots', content), content), '200');
  t.is(await send('POST', fileOf('locks', 'new'), 'new'), '200');
  t.true(await relay.conclude([hashOf('new')]));
  t.deepEqual(objects, before.set(fileOf('snapshots', 'new'), 'new'));
});

test('an earlier snapshot does not pass for the result of a job', async (t) => {
  const { relay } = await aJob(t);
  t.false(await relay.conclude([hashOf('old')]));
});
