import test from 'ava';
import { drawnBy, splitOf } from '../../../../node-agent/ingress-proxy/haproxy/drawn-backends.js';

test('each random number maps to one backend, in proportion to the weights', (t) => {
  for (const weights of [
    [1, 1],
    [1, 99],
    [70, 20, 10],
    [1, 2, 3, 4_000],
  ]) {
    const backends = weights.map((_, i) => `b${i}`);
    const digits = drawnBy(splitOf(backends, weights));
    const counts = new Map<string, number>();
    for (let number = 1_000; number < 10_000; number++) {
      const found = digits.filter(([start]) => String(number).startsWith(start));
      t.is(found.length, 1);
      counts.set(found[0]![1], (counts.get(found[0]![1]) ?? 0) + 1);
    }
    const sum = weights.reduce((total, weight) => total + weight, 0);
    for (const [i, weight] of weights.entries())
      t.true(Math.abs((counts.get(`b${i}`) ?? 0) - (9_000 * weight) / sum) <= 1, `${weights.join()} ${i}`);
  }
});
