/**
 * `npm run check -- stacks` runs the projects in `cases/` under the real Compose, under Troupe on one machine, and some
 * on a lab of three machines. Each question must get its one expected answer everywhere.
 * `-- queue proxy --on troupe,lab` selects cases and platforms.
 */
import { parseArgs } from 'node:util';
import { Progress } from '../../../../server/process/progress.js';
import { selectParts } from '../../runner/parts.js';
import { cases } from './cases/cases.js';
import type { Platform } from './platform.js';
import { PLATFORM_NAMES, withPlatforms } from './platforms.js';
import { runCase } from './run-case.js';
import type { StackCase } from './stack-case.js';

try {
  await main();
} catch (error) {
  process.stderr.write(`troupe: ${process.env['TROUPE_DEBUG'] ? (error as Error).stack : (error as Error).message}\n`);
  process.exitCode = 1;
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({ allowPositionals: true, options: { on: { type: 'string' } } });
  const names = selectParts(
    cases.map(({ name }) => name),
    positionals,
  );
  const casesOn = (platform: string) =>
    cases.filter(({ name, runsOnLab }) => names.includes(name) && (platform !== 'lab' || runsOnLab));
  const wanted = selectParts(PLATFORM_NAMES, values.on?.split(',') ?? []);
  const used = wanted.filter((name) => casesOn(name).length > 0);
  if (used.length === 0) throw new Error('none of these cases runs on the lab');
  const summaries = await withPlatforms(used, new Progress(), (platforms) =>
    Promise.all(platforms.map((platform) => runCases(platform, casesOn(platform.name)))),
  );
  console.log(summaries.join('\n'));
}

/** One at a time, because the health checks of all stacks together would take a core. Returns a summary. */
async function runCases(platform: Platform, selected: readonly StackCase[]): Promise<string> {
  let [passed, answers] = [0, 0];
  for (const stackCase of selected) {
    const startedMs = performance.now();
    const { correct, failures } = await runCase(platform, stackCase);
    const seconds = Math.round((performance.now() - startedMs) / 1_000);
    const title = `${stackCase.name} on ${platform.name}: ${correct} expected answers in ${seconds} s`;
    console.log(
      [`${failures.length > 0 ? 'FAIL' : 'ok  '} ${title}`, ...failures].join('\n').replaceAll('\n', '\n     '),
    );
    answers += correct;
    if (failures.length === 0) passed++;
    else process.exitCode = 1;
  }
  return `${platform.name}: ${passed} of ${selected.length} stacks passed, with ${answers} expected answers`;
}
