import test from 'ava';
import type { Ask } from '../../../../bus/bus.js';
import { encode } from '../../../../bus/codec.js';
import {
  parseAsk,
  toAskRecord,
  encodeAsks,
  decodeEnvelope,
  encodeEnvelope,
  joinAnswers,
  kinds,
} from '../../../../bus/nats/wire.js';
import { ExactNumber } from '../../../../schemas/json/exact-number.js';

const received = (message: unknown): unknown => {
  const ask: Ask = { id: 'i', address: 'a', method: 'create', message, budgetMs: 1_000, from: 'user' };
  const [records] = decodeEnvelope(encodeAsks([toAskRecord(1, ask, 1_000)])).fields as [unknown[]];
  return parseAsk(records[0], 0).ask.message;
};

test('a message arrives with the digits of numbers that a double would round', (t) => {
  const limit = new ExactNumber('9223372036854775807');
  const message = { object: { spec: { limit, list: [limit, 1] } } };
  t.is(JSON.stringify(received(message)), JSON.stringify(message));
  t.deepEqual(received({ object: { spec: { limit: 1 } } }), { object: { spec: { limit: 1 } } });
});

test('replies that are joined from encoded values have the same bytes as those encoded at once', (t) => {
  for (const length of [1, 15, 16, 256]) {
    const answers = Array.from(
      { length },
      (_, i) => [i * 300, 0, i % 2 ? undefined : { text: 'é'.repeat(i * 9) }] as const,
    );
    const encoded = answers.map(([number, isRejection, value]) => [number, isRejection, encode(value)] as const);
    t.true(joinAnswers(encoded, null, true).equals(encodeEnvelope(kinds.answers, answers, null, true)));
  }
});
