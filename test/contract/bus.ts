/**
 * The Bus contract. The checks are plain functions, so that they can run against real adapters and deliberately broken
 * ones.
 */
import assert from 'node:assert/strict';
import { type Ask, AskTimeoutError, type Bus, NoResponderError } from '../../bus/bus.js';
import { nodeAskSubject, nodeUpSubject, queueSubject } from '../../bus/subjects.js';
import { ConflictError, StatusError, TooManyRequestsError } from '../../schemas/errors.js';
import { busStreamContract } from './bus-streams.js';

/** The same bus three times, or three processes on one bus. */
export interface BusStage {
  readonly caller: Bus;
  readonly server: Bus;
  readonly other: Bus;
  /** Resolves once earlier handlers, subscriptions and messages have propagated everywhere. */
  readonly settled: () => Promise<void>;
}

export type BusCheck = (stage: BusStage) => Promise<void>;

export const anAsk = (message: unknown, budgetMs = 5_000): Ask => ({
  id: 'ask-1',
  address: 'pods/default/web',
  method: 'create',
  message,
  budgetMs,
  from: 'user',
});

const failure = (asked: Promise<unknown>): Promise<Error> =>
  asked.then(
    () => assert.fail('the ask unexpectedly succeeded'),
    (error: Error) => error,
  );

const asks: Readonly<Record<string, BusCheck>> = {
  'an ask reaches the handler of its subject intact, and the reply is returned': async ({
    caller,
    server,
    settled,
  }) => {
    server.serve('ask.pods.1', (ask) => Promise.resolve({ got: ask.message, ask }));
    await settled();
    const { got, ask } = (await caller.ask('ask.pods.1', anAsk({ n: 1 }))) as { got: unknown; ask: Ask };
    assert.deepEqual(got, { n: 1 });
    const { budgetMs, ...rest } = ask;
    const { budgetMs: given, ...asked } = anAsk({ n: 1 });
    assert.deepEqual(rest, asked);
    assert.ok(budgetMs > 0 && budgetMs <= given, `${budgetMs} ms of ${given} are left`);
  },

  'concurrent asks each get their own reply': async ({ caller, server, settled }) => {
    server.serve('ask.pods.1', async ({ message }) => {
      if ((message as number) % 3 === 0) await Promise.resolve();
      if ((message as number) % 7 === 0) throw new TooManyRequestsError(`no ${String(message)}`);
      return `1:${String(message)}`;
    });
    server.serve('ask.pods.2', ({ message }) => Promise.resolve(`2:${String(message)}`));
    await settled();
    const numbers = Array.from({ length: 1_000 }, (_, n) => n);
    const answers = numbers.map((n) =>
      caller.ask(`ask.pods.${1 + (n % 2)}`, anAsk(n)).catch((error: Error) => error.message),
    );
    assert.deepEqual(
      await Promise.all(answers),
      numbers.map((n) => (n % 2 === 0 && n % 7 === 0 ? `no ${n}` : `${1 + (n % 2)}:${n}`)),
    );
  },

  'asks from one caller to one subject arrive in order': async ({ caller, server, settled }) => {
    const seen: unknown[] = [];
    server.serve('ask.pods.1', ({ message }) => Promise.resolve(seen.push(message)));
    await settled();
    const numbers = Array.from({ length: 600 }, (_, n) => n);
    await Promise.all(numbers.map((n) => caller.ask('ask.pods.1', anAsk(n))));
    assert.deepEqual(seen, numbers);
  },

  'a rejection reaches the caller with its error class and Status': async ({ caller, server, settled }) => {
    const refusal = new ConflictError({ group: '', resource: 'pods', name: 'web' });
    server.serve('ask.pods.1', () => Promise.reject(refusal));
    await settled();
    const error = await failure(caller.ask('ask.pods.1', anAsk({})));
    assert.ok(error instanceof ConflictError);
    assert.deepEqual((error as StatusError).toStatus(), refusal.toStatus());
  },

  "an error that a handler throws becomes the ask's rejection": async ({ caller, server, settled }) => {
    server.serve('ask.pods.1', async () => {
      throw new TooManyRequestsError('busy');
    });
    server.serve('ask.pods.2', () => Promise.reject(new NoResponderError('not mine any more')));
    await settled();
    assert.ok((await failure(caller.ask('ask.pods.1', anAsk({})))) instanceof TooManyRequestsError);
    assert.ok((await failure(caller.ask('ask.pods.2', anAsk({})))) instanceof NoResponderError);
  },

  'an ask without a handler fails immediately with NoResponderError': async ({ caller }) => {
    await assert.rejects(caller.ask('ask.pods.2', anAsk({}, 60_000)), NoResponderError);
  },

  'a handler that unsubscribed receives no more asks': async ({ caller, server, settled }) => {
    const serving = server.serve('ask.pods.1', () => Promise.resolve('here'));
    await settled();
    serving.unsubscribe();
    serving.unsubscribe();
    await assert.rejects(caller.ask('ask.pods.1', anAsk({}, 60_000)), NoResponderError);
    await settled();
    await assert.rejects(caller.ask('ask.pods.1', anAsk({}, 60_000)), NoResponderError);
  },

  'a second handler for a subject replaces the first': async ({ caller, server, settled }) => {
    const first = server.serve('ask.pods.1', () => Promise.resolve('first'));
    server.serve('ask.pods.1', () => Promise.resolve('second'));
    await settled();
    first.unsubscribe();
    await settled();
    assert.equal(await caller.ask('ask.pods.1', anAsk({})), 'second');
  },

  'an ask times out when its budget or waitMs expires': async ({ caller, server, settled }) => {
    server.serve('ask.pods.1', () => new Promise(() => {}));
    await settled();
    await assert.rejects(caller.ask('ask.pods.1', anAsk({}, 20)), AskTimeoutError);
    await assert.rejects(caller.ask('ask.pods.1', anAsk({}, 60_000), { waitMs: 20 }), AskTimeoutError);
  },

  'messages of up to 3 MiB make a round trip, and binary data stays binary': async ({ caller, server, settled }) => {
    server.serve('ask.pods.1', ({ message }) => Promise.resolve(message));
    await settled();
    for (const size of [100, 1_000_000, 1_048_576, 1_500_000, 3 * 1024 * 1024]) {
      const object = { small: 1, bytes: Buffer.alloc(size, size % 251) };
      const got = (await caller.ask('ask.pods.1', anAsk(object))) as typeof object;
      assert.ok(got.bytes instanceof Uint8Array);
      assert.ok(object.bytes.equals(got.bytes), `a message of ${size} bytes came back changed`);
      assert.equal(got.small, 1);
    }
  },

  'concurrent large and small asks are all delivered': async ({ caller, server, settled }) => {
    server.serve('ask.pods.1', ({ message }) => Promise.resolve((message as Uint8Array).length));
    await settled();
    const sizes = Array.from({ length: 24 }, (_, n) => (n % 4 === 0 ? 700_000 : 1_000 * n));
    const lengths = await Promise.all(sizes.map((size) => caller.ask('ask.pods.1', anAsk(Buffer.alloc(size)))));
    // Compared one by one, because a diff of lists of large buffers takes minutes to print.
    for (const [n, size] of sizes.entries()) assert.ok(lengths[n] === size, `ask ${n} got a wrong reply`);
  },

  'a reply may be undefined': async ({ caller, server, settled }) => {
    server.serve('ask.pods.1', () => Promise.resolve());
    await settled();
    assert.equal(await caller.ask('ask.pods.1', anAsk(undefined)), undefined);
  },

  'asks from and to a node reach only the handlers for that node': async ({ caller, server, settled }) => {
    server.serve(nodeUpSubject('node.a'), () => Promise.resolve('up'));
    server.serve(nodeAskSubject('node.a'), () => Promise.resolve('down'));
    await settled();
    assert.equal(await caller.ask(nodeUpSubject('node.a'), anAsk({})), 'up');
    assert.equal(await caller.ask(nodeAskSubject('node.a'), anAsk({})), 'down');
    await assert.rejects(caller.ask(nodeUpSubject('node.b'), anAsk({})), NoResponderError);
    await assert.rejects(caller.ask(nodeAskSubject('node.b'), anAsk({})), NoResponderError);
  },
};

const groups: Readonly<Record<string, BusCheck>> = {
  'an ask to a queue group reaches exactly one member': async ({ caller, server, other, settled }) => {
    const seen: unknown[] = [];
    for (const member of [server, other])
      member.serveQueue(queueSubject('gateways'), ({ message }) => Promise.resolve(seen.push(message)));
    await settled();
    const numbers = Array.from({ length: 50 }, (_, n) => n);
    await Promise.all(numbers.map((n) => caller.ask(queueSubject('gateways'), anAsk(n))));
    await settled();
    assert.deepEqual(
      seen.toSorted((a, b) => Number(a) - Number(b)),
      numbers,
    );
  },

  'a gather completes once the expected replies have arrived, including rejections': async (stage) => {
    const { caller, server, other, settled } = stage;
    server.serveGather('admin.hosts', ({ message }) => Promise.resolve(`one ${String(message)}`));
    other.serveGather('admin.hosts', () => Promise.reject(new TooManyRequestsError('busy')));
    await settled();
    const gathered = await caller.gather('admin.hosts', anAsk('?', 60_000), 2);
    assert.deepEqual(
      gathered.map((said) => String(said.kind === 'answer' ? said.answer : said.error.message)).toSorted(),
      ['busy', 'one ?'],
    );
  },

  'a gather returns the replies so far if there are no handlers or its budget expires': async (stage) => {
    const { caller, server, other, settled } = stage;
    assert.deepEqual(await caller.gather('admin.hosts', anAsk('?', 60_000), 3), []);
    server.serveGather('admin.hosts', () => Promise.resolve('here'));
    const silent = other.serveGather('admin.hosts', () => new Promise(() => {}));
    await settled();
    assert.deepEqual(await caller.gather('admin.hosts', anAsk('?', 2_500), 2), [{ kind: 'answer', answer: 'here' }]);
    silent.unsubscribe();
    await settled();
    assert.deepEqual(await caller.gather('admin.hosts', anAsk('?', 60_000), 1), [{ kind: 'answer', answer: 'here' }]);
  },
};

const events: Readonly<Record<string, BusCheck>> = {
  'a message reaches all subscribers of its subject, once each, in order': async ({
    caller,
    server,
    other,
    settled,
  }) => {
    const seen: string[] = [];
    server.subscribe('event.pods', (message) => seen.push(`a${String(message)}`));
    server.subscribe('event.pods', (message) => seen.push(`b${String(message)}`));
    other.subscribe('event.pods', (message) => seen.push(`c${String(message)}`));
    server.subscribe('event.nodes', (message) => seen.push(`d${String(message)}`));
    await settled();
    const numbers = Array.from({ length: 300 }, (_, n) => n);
    for (const n of numbers) caller.publish('event.pods', n);
    await settled();
    for (const who of ['a', 'b', 'c']) {
      assert.deepEqual(
        seen.filter((text) => text.startsWith(who)),
        numbers.map((n) => `${who}${n}`),
      );
    }
    assert.equal(seen.length, 900);
  },

  'a publisher receives its own message once': async ({ caller, settled }) => {
    const seen: unknown[] = [];
    caller.subscribe('event.pods', (message) => seen.push(message));
    await settled();
    caller.publish('event.pods', 1);
    await settled();
    assert.deepEqual(seen, [1]);
  },

  'the > wildcard matches all subjects below its prefix and no others': async ({ caller, server, settled }) => {
    const seen: string[] = [];
    server.subscribe('up.node-1.>', (_message, subject) => seen.push(subject));
    await settled();
    for (const subject of ['up.node-1.status', 'up.node-10.status', 'up.node-1.a.b']) caller.publish(subject, {});
    await settled();
    assert.deepEqual(seen, ['up.node-1.status', 'up.node-1.a.b']);
  },

  'the * wildcard matches exactly one token': async ({ caller, server, settled }) => {
    const seen: string[] = [];
    server.subscribe('up.*.hello', (_message, subject) => seen.push(subject));
    await settled();
    for (const subject of ['up.a.hello', 'up.a.b.hello', 'up.a.status', 'up.b.hello']) caller.publish(subject, {});
    await settled();
    assert.deepEqual(seen, ['up.a.hello', 'up.b.hello']);
  },

  'unsubscribing stops delivery to that subscriber only': async ({ caller, server, settled }) => {
    const seen: string[] = [];
    const subscription = server.subscribe('event.pods', (message) => seen.push(`a${String(message)}`));
    server.subscribe('event.pods', (message) => seen.push(`b${String(message)}`));
    await settled();
    caller.publish('event.pods', 1);
    await settled();
    subscription.unsubscribe();
    subscription.unsubscribe();
    caller.publish('event.pods', 2);
    await settled();
    assert.deepEqual(seen, ['a1', 'b1', 'b2']);
  },

  'event subscribers do not receive asks': async ({ caller, server, settled }) => {
    const seen: unknown[] = [];
    server.serve(nodeUpSubject('node-1'), () => Promise.resolve('answer'));
    server.subscribe('up.*.hello', (message) => seen.push(message));
    await settled();
    assert.equal(await caller.ask(nodeUpSubject('node-1'), anAsk({})), 'answer');
    await settled();
    assert.deepEqual(seen, []);
  },

  'a connected bus reports that it is connected and completes a round trip': async ({ caller }) => {
    assert.equal(caller.isConnected(), true);
    await caller.roundTrip(5_000);
  },
};

export const busContract: Readonly<Record<string, BusCheck>> = { ...asks, ...groups, ...events, ...busStreamContract };
