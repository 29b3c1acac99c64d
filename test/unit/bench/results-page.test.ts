import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { resultsPage, splitPage, writeResults } from '../../../bench/harness/results-page.js';

const figure = { name: 'a | b', value: '5/s', limit: '10/s', ratio: 0.5, p99: '3 ms' };
const run = {
  command: 'npm run bench',
  machine: 'two cores',
  tree: { commit: 'abc' },
  results: new Map([['api', [figure]]]),
};

function newPage(t: ExecutionContext, text: string): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-results-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const file = path.join(directory, 'page.md');
  writeFileSync(file, text);
  return file;
}

test('a run replaces only the text between the markers', (t) => {
  const file = newPage(t, 'Top\n<!-- benchmarks:begin -->\nold\n<!-- benchmarks:end -->\nBottom\n');
  writeResults(file, run);
  t.deepEqual(readFileSync(file, 'utf8').split('\n').filter(Boolean), [
    'Top',
    '<!-- benchmarks:begin -->',
    'Measured in one run of `npm run bench` at abc on two cores.',
    '| Benchmark | Figure | Result | Baseline | Ratio | Notes |',
    '|---|---|---|---|---|---|',
    '| `api` | a \\| b | 5/s | 10/s | 0.50 | p99 3 ms |',
    '<!-- benchmarks:end -->',
    'Bottom',
  ]);
});

test('a page without markers is left unchanged', (t) => {
  const file = newPage(t, 'Top\n');
  t.throws(() => writeResults(file, run), { message: /add <!-- benchmarks:begin -->/ });
  t.is(readFileSync(file, 'utf8'), 'Top\n');
});

test('the documentation has the markers', (t) => {
  t.notThrows(() => splitPage(resultsPage));
});
