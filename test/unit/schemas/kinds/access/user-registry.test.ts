import test from 'ava';
import {
  isRevocationExpired,
  readRegisteredUsers,
  registeredUserKey,
} from '../../../../../schemas/kinds/access/user-registry.js';

const DAY_MS = 86_400_000;
const now = Date.UTC(2026, 5, 1);
const at = (days: number) => new Date(now + days * DAY_MS).toISOString();

test('each user name maps to a distinct, valid ConfigMap key', (t) => {
  const names = ['jane', 'Jane', 'jane@example.com', 'jane_example.com', 'jane_40_example.com', 'jané', 'j+a', '😀'];
  const keys = names.map(registeredUserKey);
  t.is(new Set(keys).size, names.length);
  for (const key of keys) t.regex(key, /^[-._a-zA-Z0-9]+$/);
  t.is(registeredUserKey('jane.doe-1'), 'jane.doe-1');
});

test('entries that are not valid user records are skipped', (t) => {
  const jane = { name: 'jane', groups: ['dev'], until: at(1) };
  const texts = ['', '{', 'null', '[]', '{"name":1,"groups":[]}', '{"name":"x"}', '{"name":"x","groups":[],"until":1}'];
  const data = { jane: JSON.stringify(jane), ...Object.fromEntries(texts.map((text, i) => [`no${i}`, text])) };
  t.deepEqual([...readRegisteredUsers({ data })], [['jane', jane]]);
  t.is(readRegisteredUsers({}).size, 0);
  t.is(readRegisteredUsers(undefined).size, 0);
});

for (const [title, person, forgotten] of [
  ['has a certificate', { until: at(-900) }, false],
  ['was removed yesterday', { refusedBefore: at(-1) }, false],
  ['was removed more than a year ago', { refusedBefore: at(-366) }, true],
  ['was removed more than a year ago and added again', { refusedBefore: at(-366), until: at(3) }, false],
  ['has no timestamps', {}, true],
] as const) {
  test(`the record of a user who ${title} is ${forgotten ? '' : 'not '}expired`, (t) => {
    t.is(isRevocationExpired({ name: 'jane', groups: [], ...person }, now), forgotten);
  });
}
