import test from 'ava';
import { durationParser, parseDurationFlag, secondsParser } from '../../../../cli/flags/duration-flag.js';

test('a duration has units, and may start with days', (t) => {
  t.is(parseDurationFlag('1m30s'), 90_000);
  t.is(parseDurationFlag('1d12h'), 129_600_000);
  for (const text of ['', 'soon', '90', '-1s', '0s']) t.is(parseDurationFlag(text), undefined, text);
  t.is(parseDurationFlag('0s', { minMs: 0 }), 0);
});

test('a flag in seconds takes a number or a duration, within its limits', (t) => {
  const parse = secondsParser(3_600);
  t.deepEqual(['90', '5m', '1500ms', '3600'].map(parse), [90, 300, 2, 3_600]);
  for (const text of ['0', '3601', '1.5', '500ms'])
    t.throws(() => parse(text), { message: 'Use a number of seconds or a duration from 1s to 60m.' }, text);
});

test('a refusal names the forms that the flag takes', (t) => {
  t.throws(() => durationParser()('0s'), { message: 'Use a duration such as 90s or 10m, above zero.' });
});
