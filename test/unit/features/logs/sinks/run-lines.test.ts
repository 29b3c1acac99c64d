import test from 'ava';
import { takeLines, boundSource } from '../../../../../features/logs/shipping/run-lines.js';
import { MemoryLogs } from '../../../../harness/stage/memory-logs.js';

const NOW_MS = Date.UTC(2026, 0, 1);
const multiline = { 'logs.troupe.dev/multiline': 'true' };

async function take(texts: readonly string[], { ageMs = 10_000, annotations = multiline as {}, linesMax = 100 } = {}) {
  const logs = new MemoryLogs();
  logs.add({ id: 'run', annotations });
  logs.append('run', texts, NOW_MS - ageMs);
  const [[run], read] = [await logs.runs(), await logs.read('run', 0)];
  const taken = takeLines(run!, read!, { bytesMax: 1 << 20, linesMax, nowMs: NOW_MS });
  const rest = (await logs.read('run', taken.next))!.records.map(({ text }) => text);
  return { ids: taken.lines.map(([id]) => id), texts: taken.lines.map((line) => line[3]), rest };
}

test('Java and Python stack traces are joined only if the pod asks for it', async (t) => {
  const java = ['java.io.IOException: a', '\tat b', 'Caused by: c', '\t... 2 more'];
  const python = ['Traceback (most recent call last):', '  File "a.py"', 'ValueError: b'];
  const all = [...java, ...python, 'next'];
  t.deepEqual((await take(all)).texts, [java.join('\n'), python.join('\n'), 'next']);
  t.deepEqual((await take(all, { annotations: {} })).texts, all);
});

test('a stack trace that may continue is held back, and a longer version of it gets another ID', async (t) => {
  t.like(await take(['ok', 'Error', ' at a'], { ageMs: 100 }), { texts: ['ok'], rest: ['Error', ' at a'] });
  t.notDeepEqual((await take(['Error', ' at a'])).ids, (await take(['Error', ' at a', ' at b'])).ids);
});

test('the cursor stops at the first line that does not fit into the batch', async (t) => {
  t.like(await take(['a', 'b', 'c'], { linesMax: 2 }), { texts: ['a', 'b'], rest: ['c'] });
});

test("a pod's labels cannot make its source too large for a host", (t) => {
  const labels = Object.fromEntries(Array.from({ length: 5_000 }, (_, i) => [`k${i}`, '']));
  const bounded = boundSource({ kind: 'container', id: 'run', labels });
  t.true(JSON.stringify(bounded).length < 9_000);
  t.true(Object.keys(bounded.labels!).length < 1_024);
});
