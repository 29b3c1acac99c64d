import test from 'ava';
import { SystemRandom } from '../../../../runtime/process/random.js';

test('UUIDs are version 4, unique, and use every digit in each random position', (t) => {
  const random = new SystemRandom();
  const all = Array.from({ length: 2_000 }, () => random.uuid());
  t.is(new Set(all).size, all.length);
  const digitsAt = (place: number) => [...new Set(all.map((uuid) => uuid.charAt(place)))].sort().join('');
  const forms: Record<string, string> = { x: '0123456789abcdef', y: '89ab', 4: '4', '-': '-' };
  for (const [place, form] of 'xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx'.split('').entries())
    t.is(digitsAt(place), forms[form]!);
  t.true(all.every((uuid) => uuid.length === 36));
});
