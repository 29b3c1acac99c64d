import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import test from 'ava';

const flags = readFileSync(new URL('../../../../cli/node-flags', import.meta.url), 'utf8')
  .trim()
  .split(' ');
const mutationHook = process.execArgv.filter((flag) => flag.includes('mutation-hook'));
/** Three semi-spaces, which the reported limit includes. */
const YOUNG_MIB = 96;
const PRINT = `console.log(String(require('node:v8').getHeapStatistics().heap_size_limit / 2 ** 20 - ${YOUNG_MIB}))`;

function limitOf(code: string, own: readonly string[] = [], options = ''): number {
  const program = `import('${import.meta.resolve('../../../cli/heap-limit.js')}').then((module) => { module.respectExplicitHeapLimits(); ${code} })`;
  return Number(
    execFileSync(process.execPath, [...mutationHook, ...flags, ...own, '-e', program], {
      env: { ...process.env, NODE_OPTIONS: options },
    }),
  );
}

test('the heap may take half of the memory of the machine or its cgroup', (t) => {
  const bytes =
    process.constrainedMemory() > 0 && process.constrainedMemory() < 2 ** 63 ? process.constrainedMemory() : totalmem();
  t.is(limitOf(PRINT), Math.floor(bytes / 2 ** 21));
});

test("the user's heap limit wins, in NODE_OPTIONS and as a flag", (t) => {
  t.is(limitOf(PRINT, [], '--max_old_space_size=300'), 300);
  t.is(limitOf(PRINT, ['--max-old-space-size=400']), 400);
});

test('a worker keeps its own heap limit', (t) => {
  const options = '{ eval: true, resourceLimits: { maxOldGenerationSizeMb: 64 } }';
  t.is(limitOf(`new (require('node:worker_threads').Worker)("${PRINT}", ${options})`), 64);
});
