/** Defines `troupe upgrade workers`, which upgrades workers in stages from a control-plane node. */
import { type Command, InvalidArgumentError } from 'commander';
import { secondsParser } from '../../flags/duration-flag.js';
import { isSiteName } from '../../../schemas/fleet/machine-record.js';
import { integerUpTo } from '../../../server/flags/shared-flags.js';
import { examples } from '../../../server/process/command-line.js';
import { needingFleet } from '../../flags/cluster-flags.js';
import { parseJsonFormat } from '../../flags/shared-flags.js';
import { stdout } from '../../../server/process/terminal.js';

/** Half of the requests that a join server handles at once. */
const UNAVAILABLE_MAX = 100;
const TIMEOUT_SECONDS_MAX = 3_600;
/** Shorter than the five minutes for which pods tolerate a silent node by default. */
const TIMEOUT_SECONDS = 180;

export function addRollout(upgrade: Command, withAdminFlags: (command: Command) => Command): void {
  const load = () => import('./rollout.js');
  const workers = upgrade
    .command('workers')
    .description('Upgrade the workers in stages from a control-plane node; they roll back by themselves')
    .helpCommand(false);
  withAdminFlags(workers.command('status', { isDefault: true }))
    .description("Show the rollout's progress by stage and machine")
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .action(run(async (options) => (await load()).showRollout(options)));
  withAdminFlags(needingFleet(workers.command('start')))
    .description('Sign the version of Troupe that runs this command, and roll it out to the workers')
    .option(
      '--stage <sites>',
      'Comma-separated sites of the next stage (repeatable); :no-site selects workers without a site, and :rest those in no other stage (default: one stage with all workers)',
      addStage,
    )
    .option('--max-unavailable <count>', 'Workers that download or restart at once', integerUpTo(UNAVAILABLE_MAX), 1)
    .option(
      '--timeout <seconds>',
      'Time for the new version to register before a worker rolls back, e.g. 90 or 5m',
      secondsParser(TIMEOUT_SECONDS_MAX),
      TIMEOUT_SECONDS,
    )
    .option('--allow-downgrade', 'Also change workers that run a later version', false)
    .option('--node-binary <file>', "This version's Node.js for workers of another CPU architecture")
    .addHelpText(
      'after',
      examples('upgrade', ['workers start --stage shop-1,shop-2 --stage :rest --max-unavailable 5']),
    )
    .action(
      run(async (options) => {
        const { startRollout } = await import('../../../fleet/rollout/start-rollout.js');
        const { SystemClock } = await import('../../../runtime/process/clock.js');
        return startRollout(options, new SystemClock());
      }),
    );
  withAdminFlags(workers.command('pause'))
    .description('Stop upgrading further workers until the rollout is resumed')
    .action(run(async (options) => (await load()).changeRollout('pause', options)));
  withAdminFlags(workers.command('resume'))
    .description('Continue a paused or halted rollout, and retry the workers that failed')
    .option('--skip-failed', 'Leave the workers that failed on their version', false)
    .action(run(async (options) => (await load()).changeRollout('resume', options)));
  withAdminFlags(workers.command('abort'))
    .description('Cancel the rollout; upgraded workers keep the new version')
    .action(run(async (options) => (await load()).changeRollout('abort', options)));
}

/** `troupe upgrade` parses its own flags wherever they appear, also those that mean nothing here. */
const run =
  (action: (options: never) => Promise<string>) =>
  async (_: unknown, command: Command): Promise<void> => {
    const options = command.optsWithGlobals();
    if (Object.keys(options).some((name) => /^(store|cluster)/.test(name)))
      throw new Error(
        '--store and --cluster apply only to `finish` and `status`: a rollout needs a multi-node cluster',
      );
    stdout.write(await action(options as never));
  };

function addStage(text: string, stages: readonly (readonly string[])[] = []): readonly (readonly string[])[] {
  const selectors = text.split(',');
  if (!selectors.every((selector) => isSiteName(selector.replace(/^:(?=(no-site|rest)$)/, ''))))
    throw new InvalidArgumentError('Must be a comma-separated list of site names, :no-site and :rest.');
  return [...stages, selectors];
}
