import test from 'ava';
import {
  type Ask,
  AnswerLostError,
  AskTimeoutError,
  type Bus,
  NoResponderError,
  NotServedHereError,
} from '../../../../bus/bus.js';
import { BusDirectory } from '../../../../runtime/actor/bus-directory.js';
import {
  ConflictError,
  ServiceUnavailableError,
  StatusError,
  TimeoutError,
  TooManyRequestsError,
} from '../../../../schemas/errors.js';
import { ask as limits } from '../../../../schemas/limits.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

type Try = (ask: Ask, clock: ManualClock) => unknown;

/** Each attempt runs the next entry of `tries`; the last entry repeats. */
function aDirectory(tries: readonly Try[], options: ConstructorParameters<typeof BusDirectory>[2] = {}) {
  const clock = new ManualClock();
  const sent: { ask: Ask; waitMs: number | undefined; atMs: number }[] = [];
  const bus = {
    ask: async (_subject: string, ask: Ask, given?: { waitMs?: number }) => {
      sent.push({ ask, waitMs: given?.waitMs, atMs: clock.monotonic() });
      return tries[Math.min(sent.length, tries.length) - 1]!(ask, clock);
    },
  } as unknown as Bus;
  return { clock, sent, directory: new BusDirectory(bus, clock, options) };
}

const nobody: Try = () => {
  throw new NoResponderError('nobody');
};
const silence: Try = () => {
  throw new AskTimeoutError('late');
};
const asking = { type: 'pods', name: 'default/a', method: 'patch', message: {}, from: 'user' as const };

test('an ask to a missing owner is retried with the same ID and the remaining budget', async (t) => {
  const { clock, sent, directory } = aDirectory([nobody, nobody, () => 'done'], { newId: () => 'x1' });
  const answer = directory.ask({ ...asking, budgetMs: 5_000 });
  await clock.advance(1_000);
  t.is(await answer, 'done');
  t.deepEqual(
    sent.map(({ ask }) => ask.id),
    ['x1', 'x1', 'x1'],
  );
  t.true(sent[2]!.ask.budgetMs < sent[0]!.ask.budgetMs);
});

test('an ask with an ID is retried after a timeout, because the owner may have died', async (t) => {
  const { clock, sent, directory } = aDirectory([silence, () => 'done']);
  const answer = directory.ask({ ...asking, id: 'x' });
  await clock.advance(1_000);
  t.is(await answer, 'done');
  t.is(sent[0]!.waitMs, limits.firstAttemptMs);
});

test('an ask is resent every second while its shard may be moving, and less often afterwards', async (t) => {
  const late: Try = async (_ask, clock) => {
    await new Promise<void>((resolve) => void clock.after(limits.firstAttemptMs, resolve));
    throw new AskTimeoutError('late');
  };
  const { clock, sent, directory } = aDirectory([late]);
  const answer = t.throwsAsync(directory.ask({ ...asking, id: 'x', budgetMs: 20_000 }), { instanceOf: TimeoutError });
  await clock.advance(21_000);
  await answer;
  const waits = (isFirst: boolean) =>
    sent.filter(({ atMs }) => atMs < limits.unavailableAfterMs === isFirst).map(({ waitMs }) => waitMs);
  t.deepEqual(new Set(waits(true)), new Set([limits.firstAttemptMs]));
  t.is(waits(false).at(-1), limits.attemptMaxMs);
});

const answerAfter =
  (ms: () => number): Try =>
  (_ask, clock) =>
    new Promise((resolve) => void clock.after(ms(), () => resolve('done')));

test('asks wait longer for a type whose owners are slow, until they are fast again', async (t) => {
  let latencyMs = 0;
  const { clock, sent, directory } = aDirectory([answerAfter(() => latencyMs)], { newId: () => 'x' });
  const waitAfter = async (ms: number, type = 'pods') => {
    latencyMs = ms;
    const answers = Array.from({ length: 32 }, () => directory.ask(asking));
    await clock.advance(ms);
    await Promise.all(answers);
    void directory.ask({ ...asking, type });
    return sent.at(-1)!.waitMs!;
  };
  t.is(await waitAfter(100), limits.firstAttemptMs);
  t.true((await waitAfter(900)) > 3 * 900);
  t.is(await waitAfter(4_000), limits.attemptMaxMs);
  t.is(await waitAfter(4_000, 'secrets'), limits.firstAttemptMs);
  await clock.advance(4_000);
  t.is(await waitAfter(10), limits.firstAttemptMs);
});

test('a takeover does not make later asks wait longer', async (t) => {
  const afterTakeover: Try = (ask, clock) => (clock.monotonic() < 3_000 ? nobody(ask, clock) : 'done');
  const { clock, sent, directory } = aDirectory([afterTakeover], { newId: () => 'x' });
  const answers = Array.from({ length: 32 }, () => directory.ask(asking));
  await clock.advance(4_000);
  await Promise.all(answers);
  await directory.ask(asking);
  t.is(sent.at(-1)!.waitMs, limits.firstAttemptMs);
});

test('an ask without an ID is not retried after a timeout, since it cannot be deduplicated', async (t) => {
  const { sent, directory } = aDirectory([silence]);
  await t.throwsAsync(directory.ask(asking), { instanceOf: TimeoutError });
  t.is(sent.length, 1);
});

test('with no responder for ten seconds, the caller gets a 503 well before its budget expires', async (t) => {
  const { clock, directory } = aDirectory([nobody]);
  const answer = t.throwsAsync(directory.ask({ ...asking, id: 'x', budgetMs: 60_000 }), {
    instanceOf: ServiceUnavailableError,
  });
  await clock.advance(limits.unavailableAfterMs + 1_000);
  await answer;
});

test('once an attempt may have been executed, the caller gets either a reply or a 504', async (t) => {
  const lost: Try = () => {
    throw new AnswerLostError('cut');
  };
  const busy: Try = () => {
    throw new ServiceUnavailableError('the store does not answer now');
  };
  const elsewhere: Try = () => {
    throw new NotServedHereError('another may have heard it too');
  };
  for (const [first, then] of [
    [lost, nobody],
    [lost, busy],
    [elsewhere, nobody],
    [elsewhere, busy],
  ] as const) {
    const { clock, directory } = aDirectory([first, then]);
    const answer = t.throwsAsync(directory.ask({ ...asking, id: 'x', budgetMs: 15_000 }), { instanceOf: TimeoutError });
    await clock.advance(16_000);
    await answer;
  }
});

test("a user's request that a slow host has shed gets 429, although its first attempt timed out", async (t) => {
  const shed: Try = () => {
    throw new TooManyRequestsError('the control plane is busy');
  };
  for (const [from, code] of [
    ['user', 429],
    ['system', 504],
  ] as const) {
    const { clock, directory } = aDirectory([silence, shed]);
    const answer = t.throwsAsync(directory.ask({ ...asking, from, id: 'x' }), { code });
    await clock.advance(1_000);
    await answer;
  }
});

test('a read-only ask with an unknown outcome gets a 503 with Retry-After', async (t) => {
  for (const harmless of [
    { method: 'read', message: {} },
    { method: 'create', message: { dryRun: true } },
  ]) {
    const { directory } = aDirectory([silence]);
    const error = await t.throwsAsync(directory.ask({ ...asking, ...harmless }), {
      instanceOf: ServiceUnavailableError,
    });
    t.is(error.details?.retryAfterSeconds, 1);
  }
});

test('a rejection is returned to the caller without a retry', async (t) => {
  const refused = new ConflictError({ group: '', resource: 'pods', name: 'a' });
  const { sent, directory } = aDirectory([
    () => {
      throw refused;
    },
  ]);
  const error = await t.throwsAsync<StatusError>(directory.ask({ ...asking, id: 'x' }) as Promise<never>);
  t.is(error, refused);
  t.is(sent.length, 1);
});

test('a process that has lost contact with the store sends nothing', async (t) => {
  let mayAct = false;
  const { clock, sent, directory } = aDirectory([() => 'done'], { mayAct: () => mayAct });
  const answer = directory.ask({ ...asking, id: 'x' });
  await clock.advance(100);
  t.is(sent.length, 0);
  mayAct = true;
  await clock.advance(1_000);
  t.is(await answer, 'done');
});

test('a superseded ask is neither sent nor retried, and its promise never settles', async (t) => {
  let isOver = false;
  const { clock, sent, directory } = aDirectory([nobody]);
  const heard: unknown[] = [];
  const ask = (id: string) =>
    directory.ask({ ...asking, id, isSuperseded: () => isOver }).then(
      (answer) => heard.push(answer),
      (error) => heard.push(error),
    );
  void ask('x');
  await clock.advance(0);
  t.is(sent.length, 1);
  isOver = true;
  void ask('y');
  await clock.advance(limits.unavailableAfterMs + 1_000);
  t.is(sent.length, 1);
  t.deepEqual(heard, []);
});
