import test from 'ava';
import { CounterRates } from '../../../../node-agent/custom-metrics/counter-rates.js';
import { readMetric } from '../../../../node-agent/custom-metrics/exposition.js';
import type { Clock } from '../../../../runtime/process/clock.js';

const PAGE = [
  '# TYPE http_requests_total counter',
  'http_requests_total{code="200",path="a\\"}, b"} 7 1700000000',
  'http_requests_total{code="500"} 2e1',
  'queue_length 3',
  'queue_length_max 99',
  'ratio NaN',
].join('\r\n');
const all = () => true;
const read = (...args: [string, Parameters<typeof readMetric>[2]]) => {
  const { isCounter, values } = readMetric(PAGE, ...args);
  return [isCounter, ...values.values()];
};

test('a gauge is found by its name, and a counter also by the name of its rate', (t) => {
  t.deepEqual(read('queue_length', all), [false, 3]);
  for (const name of ['http_requests', 'http-requests-per-second']) t.deepEqual(read(name, all), [true, 7, 20]);
  t.deepEqual(
    read('http_requests', (labels) => labels?.['code'] === '500'),
    [true, 20],
  );
});

test('missing data is an error, not zero', (t) => {
  t.throws(() => read('queue', all), { message: 'the pod serves no metric queue' });
  t.throws(() => read('ratio', all), { message: 'ratio is not a finite number' });
  t.throws(() => read('queue_length', () => false), { message: /no series of queue_length matches/ });
});

test('a counter that was reset counts from zero', async (t) => {
  let nowMs = 0;
  const after = (ms: number, run: () => void) => {
    if (ms > 2_000) return;
    nowMs += ms;
    run();
  };
  const rates = new CounterRates({ monotonic: () => nowMs, after } as unknown as Clock);
  const counters = (value: number) => new Map([['series', value]]);
  t.is(await rates.of('pod', counters(100), async () => counters(120)), 10);
  nowMs += 15_000;
  t.is(await rates.of('pod', counters(30), async () => counters(0)), 2);
});
