import test from 'ava';
import type { Ask } from '../../../../bus/bus.js';
import { parseAsk, toAskRecord, encodeAsks, decodeEnvelope } from '../../../../bus/nats/wire.js';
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
