import test from 'ava';
import {
  type JoinToken,
  JoinTokenError,
  parseJoinToken,
  encodeJoinToken,
} from '../../../../schemas/fleet/join-token.js';

const token: JoinToken = {
  isControl: false,
  isReplacing: false,
  id: 'a1b2c3d4e5f6',
  secret: '00112233445566778899aabbccddeeff',
  authority: 'ab'.repeat(32),
  untilMs: Date.UTC(2027, 0, 1, 12),
  places: ['10.0.0.1:16443', '[fd00::1]:16443'],
};

test('a join token round-trips through a single word', (t) => {
  const text = encodeJoinToken(token);
  t.regex(text, /^troupe1\.[\w-]{1,160}$/);
  t.deepEqual(parseJoinToken(text), token);
  t.true(parseJoinToken(encodeJoinToken({ ...token, isControl: true })).isControl);
  for (const isControl of [false, true]) {
    const replacing = { ...token, isControl, isReplacing: true };
    t.deepEqual(parseJoinToken(encodeJoinToken(replacing)), replacing);
  }
});

test('a truncated, corrupted or foreign token is rejected', (t) => {
  const text = encodeJoinToken(token);
  const none = (word: string, why: RegExp) =>
    t.throws(() => parseJoinToken(word), { instanceOf: JoinTokenError, message: why });
  none(text.slice(0, -1), /incomplete or corrupted/);
  none(text.replace('.', '.A'), /incomplete or corrupted/);
  none('troupe1.', /incomplete or corrupted/);
  none('K10abc::server:123', /starts with troupe1/);
});
