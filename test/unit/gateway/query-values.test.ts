import test from 'ava';
import { Query } from '../../../gateway/query.js';
import { logOptionsOf } from '../../../gateway/streams/logs/log-options.js';

test('an integer parameter accepts every int64 and nothing else', (t) => {
  const limit = (text: string) => new Query(`limit=${text}`).integer('limit');
  t.is(limit('0000000000000000005'), 5);
  t.true(Number.isSafeInteger(limit('9223372036854775807')));
  t.throws(() => limit('9223372036854775808'), { message: /value out of range/ });
  t.throws(() => limit('1e3'), { message: /invalid syntax/ });
});

test('a percent escape may encode any byte, and a malformed one is rejected', (t) => {
  t.is(new Query('a=%ff+%C3%A9').get('a'), '\ufffd é');
  t.throws(() => new Query('labelSelector=%zz'), { message: /invalid URL escape/ });
});

test('sinceTime is parsed as in Go', (t) => {
  const since = (text: string) => logOptionsOf(new Query(`sinceTime=${text}`), 'web').sinceTime;
  t.is(since('2024-01-01T1:02:03,5Z'), '2024-01-01T01:02:03.500Z');
  t.throws(() => since('2023-02-30T00:00:00Z'), { message: /day out of range/ });
  t.throws(() => since('2023-02-01T24:00:00Z'), { message: /hour out of range/ });
});
