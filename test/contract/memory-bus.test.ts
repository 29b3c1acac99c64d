import test from 'ava';
import type { Bus, EventHandler, GatherReply } from '../../bus/bus.js';
import { MemoryBus } from '../../bus/memory-bus.js';
import { SerializingBus } from '../harness/stage/serializing-bus.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { busContract } from './bus.js';
import { alone } from './bus-stages.js';

// The clock's timers do not keep the process alive, and nothing else here does.
const stay = setInterval(() => {}, 60_000);
test.after.always(() => clearInterval(stay));

const aBus = () => new MemoryBus(new SystemClock());

for (const [promise, check] of Object.entries(busContract)) {
  test(`memory bus: ${promise}`, async (t) => {
    await check(alone(aBus()));
    t.pass();
  });

  test(`serializing memory bus: ${promise}`, async (t) => {
    await check(alone(new SerializingBus(aBus())));
    t.pass();
  });
}

test('the serializing bus copies messages, drops undefined fields and rejects functions', async (t) => {
  const bus = new SerializingBus(aBus());
  const message = { list: [1], absent: undefined };
  bus.serve('ask.pods.1', (ask) => Promise.resolve(ask.message));
  const ask = { id: '', address: 'pods/a', method: 'get', message, budgetMs: 1_000, from: 'user' as const };
  const got = (await bus.ask('ask.pods.1', ask)) as typeof message;
  t.not(got.list, message.list);
  t.false('absent' in got);
  t.throws(() => bus.publish('event.pods', { call: () => 1 }));
});

/** Each violates one guarantee, which the suite must detect. */
const broken: Readonly<Record<string, (bus: MemoryBus) => Partial<Bus>>> = {
  'replies to asks that have no handler': () => ({ ask: () => Promise.resolve(undefined) }),
  'replies with the request': (bus) => ({
    ask: (subject, ask, options) => bus.ask(subject, ask, options).then((answer) => (answer ? ask.message : answer)),
  }),
  'turns Status errors into plain errors': (bus) => ({
    ask: (subject, ask, options) =>
      bus.ask(subject, ask, options).catch((error: Error) => Promise.reject(new Error(error.message))),
  }),
  'drops the method name': (bus) => ({
    ask: (subject, ask, options) => bus.ask(subject, { ...ask, method: '' }, options),
  }),
  'gives a handler more time than the caller has': (bus) => ({
    ask: (subject, ask, options) => bus.ask(subject, { ...ask, budgetMs: ask.budgetMs + 1 }, options),
  }),
  'never times out': (bus) => {
    const patient = new MemoryBus();
    return {
      ask: (s, a) => (bus.serves(s) ? patient.ask(s, a) : bus.ask(s, a)),
      serve: (s, h) => both(bus.serve(s, h), patient.serve(s, h)),
    };
  },
  'ignores waitMs': (bus) => ({ ask: (subject, ask) => bus.ask(subject, ask) }),
  'never unsubscribes a handler': (bus) => ({
    serve: (subject, handler) => ({ ...bus.serve(subject, handler), unsubscribe() {} }),
  }),
  'rejects large messages': (bus) => ({
    ask: (subject, ask, options) =>
      ((ask.message as { bytes?: Uint8Array })?.bytes?.length ?? 0) > 1_400_000
        ? Promise.reject(new Error('too large'))
        : bus.ask(subject, ask, options),
  }),
  'delivers an ask to a queue group twice': (bus) => ({
    serveQueue: (subject, handler) => bus.serve(subject, async (ask) => [await handler(ask), await handler(ask)]),
  }),
  'drops rejections from a gather': (bus) => ({
    gather: async (subject, ask, expect) =>
      (await bus.gather(subject, ask, expect)).filter(({ kind }: GatherReply) => kind === 'answer'),
  }),
  'hangs in a gather that has no handlers': (bus) => ({
    gather: (subject, ask, expect) =>
      bus.gather(subject, ask, expect).then((said) => (said.length ? said : new Promise(() => {}))),
  }),
  'loses every other message': (bus) => {
    let count = 0;
    return { publish: (subject, message) => (count++ % 2 === 0 ? bus.publish(subject, message) : undefined) };
  },
  'delivers twice': (bus) => ({
    publish: (subject, message) => {
      bus.publish(subject, message);
      bus.publish(subject, message);
    },
  }),
  'reorders messages': (bus) => {
    let held: (() => void) | undefined;
    return {
      publish: (subject, message) => {
        bus.publish(subject, message);
        held?.();
      },
      subscribe: (subject, handler) =>
        bus.subscribe(subject, (message, at) => {
          if (held) return handler(message, at);
          held = () => {
            held = undefined;
            handler(message, at);
          };
        }),
    };
  },
  'matches * against any number of tokens': (bus) => ({
    subscribe: (subject, handler: EventHandler) =>
      subject.includes('*')
        ? bus.subscribe('up.>', (message, at) => at.endsWith('.hello') && handler(message, at))
        : bus.subscribe(subject, handler),
  }),
  'never cancels a subscription': (bus) => ({
    subscribe: (subject, handler) => ({ ...bus.subscribe(subject, handler), unsubscribe() {} }),
  }),
  'reports that it is disconnected': () => ({ isConnected: () => false }),
  'applies no backpressure to stream writes': (bus) => ({
    openStream: async (subject, message) => {
      const stream = await bus.openStream(subject, message);
      const write = stream.write.bind(stream);
      return Object.assign(stream, {
        write: (channel: number, data: Uint8Array) => (write(channel, data).catch(() => {}), Promise.resolve()),
      });
    },
  }),
  'drops the error that closed a stream': (bus) => ({
    openStream: async (subject, message) => {
      const stream = await bus.openStream(subject, message);
      return Object.assign(stream, { closed: stream.closed.then(() => undefined) });
    },
  }),
};

for (const [fault, breakOne] of Object.entries(broken)) {
  test(`the contract catches a bus that ${fault}`, async (t) => {
    const outcomes = await Promise.allSettled(
      Object.values(busContract).map((check) => {
        const bus = aBus();
        return withinReason(check(alone(Object.assign(Object.create(bus) as Bus, bound(bus), breakOne(bus)))));
      }),
    );
    t.true(outcomes.some(({ status }) => status === 'rejected'));
  });
}

test('a bus that only delegates its methods passes the contract', async (t) => {
  for (const check of Object.values(busContract)) await check(alone(bound(aBus()) as Bus));
  t.pass();
});

function bound(bus: MemoryBus): Partial<Bus> {
  const names = Object.getOwnPropertyNames(MemoryBus.prototype).filter((name) => name !== 'constructor');
  return Object.fromEntries(
    names.map((name) => [name, (Reflect.get(bus, name) as (...args: unknown[]) => unknown).bind(bus)]),
  );
}

function both(one: { unsubscribe(): void }, other: { unsubscribe(): void }) {
  return {
    unsubscribe() {
      one.unsubscribe();
      other.unsubscribe();
    },
  };
}

/** A check that hangs counts as failed. */
function withinReason(check: Promise<void>): Promise<void> {
  return new Promise((resolve, reject) => {
    const late = setTimeout(() => reject(new Error('it hangs')), 3_000);
    check.then(resolve, reject).finally(() => clearTimeout(late));
  });
}
