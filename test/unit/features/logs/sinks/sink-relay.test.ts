import { zstdCompressSync } from 'node:zlib';
import test from 'ava';
import { readCredentials } from '../../../../../features/logs/relay/sink-credentials.js';
import { SinkRelay } from '../../../../../features/logs/relay/sink-relay.js';
import { MemoryBus } from '../../../../../bus/memory-bus.js';
import { createEngine } from '../../../../../features/logs/engines/connect-engine.js';
import type { EngineHttp } from '../../../../../features/logs/engines/engine.js';
import { SystemRandom } from '../../../../../runtime/process/random.js';
import type { ResourceCaches } from '../../../../../runtime/views/resource-cache.js';
import { BadRequestError } from '../../../../../schemas/errors.js';
import type { LogSink } from '../../../../../schemas/log-sinks/log-sink.js';
import type { Secret } from '../../../../../schemas/meta/object.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';
import { sinkReportsSubject } from '../../../../../bus/subjects.js';
import { boundSource } from '../../../../../features/logs/shipping/run-lines.js';

const backlog = { lagMs: 0, batchBytes: 1, remainingBytes: 0, gaps: 0 };
const line = ['0', '2026-01-01T00:00:00.000000000Z', 0, 'text'];
const source = { kind: 'container', id: 'run', namespace: 'default' };

function relayTo(http: EngineHttp, more: object = {}) {
  const sinkOf = (name: string) => {
    const spec = {
      type: 'OpenSearch',
      url: `http://${name}.test`,
      clusterName: 'c',
      sources: ['Containers'],
      bulk: { installTemplate: false },
      ...more,
    };
    return [name, { metadata: { name, uid: name }, spec } as unknown as LogSink] as const;
  };
  const bus = new MemoryBus();
  const relay = new SinkRelay(new Map([sinkOf('a'), sinkOf('b')]), {
    caches: {} as ResourceCaches,
    bus,
    clock: new ManualClock(),
    random: new SystemRandom(),
    connectEngine: (target, _credentials, { clock }) => createEngine(target, http, clock),
  });
  const ship = async (streams: unknown, sink = 'a') =>
    (await relay.ship('node-1', { sink, backlog, streams: zstdCompressSync(JSON.stringify(streams)) })).kind;
  return { relay, ship, bus };
}

const itemsOf = (...create: object[]) => ({
  status: 200,
  body: Buffer.from(JSON.stringify({ items: create.map((one) => ({ create: one })) })),
});

test("a node cannot write under another node's name, forge an Event or add a bulk action", async (t) => {
  let sent = '';
  const { ship } = relayTo(async ({ body }) => {
    sent = String(body?.bytes);
    return itemsOf({ status: 201 });
  });
  const forged = { node: 'node-2', host: { name: 'node-2' }, event: { reason: 'node-2' } };
  t.is(await ship([{ ...forged, source: { ...source, ...forged }, lines: [line] }]), 'delivered');
  t.like(JSON.parse(sent.split('\n')[1]!), { host: { name: 'node-1' }, kubernetes: { node: { name: 'node-1' } } });
  t.notRegex(sent, /node-2/);
  for (const streams of [
    [{ source: { ...source, kind: 'event' }, lines: [line] }],
    [{ source, lines: [line.with(0, '0"}}\n{}\n{"delete":{"_id":"x')] }],
    [{ source, lines: [line.with(1, '","host":{"name":"node-2"},"x":"')] }],
    [{ source, lines: Array.from({ length: 9_000 }, () => line) }],
    [{ source, lines: [line.with(3, 'x'.repeat(20_000_000))] }],
    [null],
  ])
    await t.throwsAsync(ship(streams), { instanceOf: BadRequestError });
});

test('a sink that hangs holds a bounded number of batches, and leaves the other sink alone', async (t) => {
  const { ship } = relayTo(({ url }) =>
    url.includes('a.test') ? new Promise(() => {}) : Promise.resolve(itemsOf({ status: 201 })),
  );
  const batch = [{ source, lines: [line] }];
  for (let i = 0; i < 8; i++) void ship(batch);
  t.deepEqual([await ship(batch), await ship(batch, 'b')], ['busy', 'delivered']);
});

test('an index that takes no document fails the batch, but a line that never fits does not block its log', async (t) => {
  const outcomeOf = (type: string, reason = '') =>
    relayTo(async () => itemsOf({ status: 400, error: { type, reason } })).ship([{ source, lines: [line] }]);
  t.is(await outcomeOf('index_closed_exception'), 'failed');
  t.is(await outcomeOf('document_parsing_exception', 'failed to parse field [host] of type [keyword]'), 'failed');
  t.is(await outcomeOf('illegal_argument_exception', 'Document contains at least one immense term'), 'delivered');
});

test("an OTLP receiver's status 400 loses no line of another container, and none if it refuses every request", async (t) => {
  const streamOf = (id: string, texts: readonly string[]) => ({
    source: { ...source, id },
    lines: texts.map((text, i) => [String(i), line[1], 0, text]),
  });
  const sendThrough = async (streams: unknown) => {
    const stored: string[] = [];
    let requests = 0;
    const http: EngineHttp = async ({ body }) => {
      const isRefused = String(body?.bytes).includes('refused');
      requests++;
      if (!isRefused) stored.push(...(String(body?.bytes).match(/good-[a-z]/g) ?? []));
      return { status: isRefused ? 400 : 200, body: Buffer.alloc(0) };
    };
    t.is(await relayTo(http, { type: 'OTLP' }).ship(streams), 'delivered');
    t.true(requests < 100);
    return stored;
  };
  t.deepEqual(await sendThrough([streamOf('a', ['good-a', 'refused', 'good-b'])]), ['good-a', 'good-b']);
  const flood = streamOf(
    'a',
    Array.from({ length: 1_000 }, () => 'refused'),
  );
  t.deepEqual(await sendThrough([flood, streamOf('b', ['good-c'])]), ['good-c']);
  const { ship } = relayTo(async () => ({ status: 400, body: Buffer.alloc(0) }), { type: 'OTLP' });
  t.is(await ship([streamOf('a', ['good-a'])]), 'failed');
});

test('only the throttled items of a request are sent again', async (t) => {
  const sizes: number[] = [];
  const { ship } = relayTo(async ({ body }) => {
    sizes.push(String(body?.bytes).split('\n').length >> 1);
    return sizes.length === 1 ? itemsOf({ status: 201 }, { status: 429 }) : itemsOf({ status: 201 });
  });
  t.is(await ship([{ source, lines: [line, line.with(0, '1')] }]), 'delivered');
  t.deepEqual(sizes, [2, 1]);
});

test('a sink with an invalid selector receives nothing, and nodes keep its cursors', async (t) => {
  const podSelector = { matchExpressions: [{ key: 'app', operator: 'In' }] };
  const { relay, ship } = relayTo(() => t.fail('a request was sent'), { podSelector });
  t.like(await relay.forNodes(), { sinks: { length: 0 }, uids: ['a', 'b'] });
  t.is(await ship([{ source, lines: [line] }]), 'failed');
});

const credentialsOf = (values: Record<string, string>, type = 'Opaque') => {
  const data = Object.fromEntries(
    Object.entries(values).map(([key, value]) => [key, Buffer.from(value).toString('base64')]),
  );
  return readCredentials('engine', { type, data } as Secret);
};

test('credentials from files with a byte order mark or a final line break mean the same as clean ones', (t) => {
  const { headers } = credentialsOf({
    username: '\ufeffann\r\n',
    password: 'secret\n',
    'header.X-Scope-OrgID': 'shop',
  });
  t.deepEqual(headers, { authorization: `Basic ${btoa('ann:secret')}`, 'x-scope-orgid': 'shop' });
});

test('a Secret that would be misread or leak a token is refused, without quoting its values', (t) => {
  for (const values of [
    { user: 'secret' },
    { username: 'secret' },
    { token: 'secret', apiKey: 'secret' },
    { token: 'secret\r\nx: y' },
    { 'header.Host': 'secret' },
  ] as Record<string, string>[])
    t.notRegex(t.throws(() => credentialsOf(values)).message, /secret/);
  t.throws(() => credentialsOf({ token: 'a' }, 'kubernetes.io/service-account-token'), {
    message: /token for this cluster/,
  });
});

test("a refused batch is reported as a failure, and a pod's long owner or image causes none", async (t) => {
  const { ship, bus } = relayTo(async () => itemsOf({ status: 201 }));
  const reports: unknown[] = [];
  bus.subscribe(sinkReportsSubject, (report) => reports.push(report));
  const text = 'x'.repeat(40_000);
  const long = { ...source, kind: 'container', image: text, owner: { kind: text, name: text } } as const;
  await t.throwsAsync(ship([{ source: long, lines: [line] }]));
  await ship([{ source: boundSource(long), lines: [line] }]);
  t.like(reports, [{ result: { kind: 'failed' } }, { result: { kind: 'delivered' } }]);
});
