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
  results: new Map([
    ['bus', [{ name: 'requests', value: '9/s' }]],
    ['api', [figure]],
    ['start', [{ name: 'start', value: '1 s' }]],
  ]),
};

function newPage(t: ExecutionContext, text: string): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-results-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const file = path.join(directory, 'page.md');
  writeFileSync(file, text);
  return file;
}

test('a run replaces only the text between the markers, with a section for each topic', (t) => {
  const file = newPage(t, 'Top\n<!-- benchmarks:begin -->\nold\n<!-- benchmarks:end -->\nBottom\n');
  writeResults(file, run);
  t.deepEqual(readFileSync(file, 'utf8').split('\n').filter(Boolean), [
    'Top',
    '<!-- benchmarks:begin -->',
    'Measured in one run at abc on two cores:',
    '```sh',
    'npm run bench',
    '```',
    '## One process',
    '[Method](../../bench/README.md): `api`, `start`.',
    '| Figure | Result | Baseline | Ratio | Notes |',
    '|---|---|---|---|---|',
    '| a \\| b | 5/s | 10/s | 0.50 | p99 3 ms |',
    '| start | 1 s |  |  |  |',
    '## Other figures',
    '[Method](../../bench/README.md): `bus`.',
    '| Figure | Result | Baseline | Ratio | Notes |',
    '|---|---|---|---|---|',
    '| requests | 9/s |  |  |  |',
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
