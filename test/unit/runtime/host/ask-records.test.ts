import test from 'ava';
import { AskRecords, RejectedAsks } from '../../../../runtime/host/ask-records.js';
import { ConflictError, NotFoundError } from '../../../../schemas/errors.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const about = { group: '', resource: 'configmaps', name: 'a' };

test('a rejection is retained for five seconds after its last use, not its creation', async (t) => {
  const clock = new ManualClock();
  const refused = new RejectedAsks(clock);
  const refusal = new NotFoundError(about);
  refused.record('told again', refusal);
  refused.record('told once', new NotFoundError(about));
  await clock.advance(4_000);
  t.is(refused.getRejection('told again'), refusal);
  refused.record('later', new ConflictError(about));
  await clock.advance(4_000);
  t.is(refused.getRejection('told once'), undefined);
  t.is(refused.getRejection('told again'), refusal);
  await clock.advance(5_001);
  t.is(refused.getRejection('told again'), undefined);
});

test('a request is forgotten after a minute, even if an older one is recorded again', async (t) => {
  const clock = new ManualClock();
  const records = new AskRecords(clock);
  const answer = Promise.resolve();
  for (const id of ['again', 'once']) records.begin(id, answer);
  await clock.advance(59_900);
  records.begin('again', answer);
  t.is(records.answer('once'), answer);
  await clock.advance(1_000);
  records.begin('later', answer);
  t.is(records.answer('once'), undefined);
  t.is(records.answer('again'), answer);
});
