/** Defines `troupe extension test`. */
import { type Command, Option } from 'commander';
import { integerUpTo } from '../../../server/flags/shared-flags.js';
import { examples } from '../../../server/process/command-line.js';
import type { TestFlags } from './run-test.js';

const SEEDS_DEFAULT = 100;
const SEED_MAX = 1_000_000_000;

export function addTest(extension: Command, userPath: (file: string) => Promise<string>): void {
  const seed = new Option('--seed <n>', 'Run only this seed, and print all its steps and logs');
  extension
    .command('test')
    .summary('Test an extension in a simulated cluster, under faults')
    .description(
      'Test an extension in a simulated cluster, under crashes, lost responses and stale caches. It needs no running cluster. See docs/guides/extensions.md#test-an-extension-under-faults',
    )
    .argument('<file>', "The extension's file")
    .option('--seeds <n>', 'Run the seeds from 1 to this number', integerUpTo(SEED_MAX), SEEDS_DEFAULT)
    .addOption(seed.argParser(integerUpTo(SEED_MAX)).conflicts('seeds'))
    .addHelpText('after', examples('extension test', ['preview.ts', 'preview.ts --seed 17']))
    .action(async (file: string, flags: TestFlags) => {
      process.exitCode = await (await import('./run-test.js')).runTest(await userPath(file), flags);
    });
}
