/** `troupe stack ls` and `troupe stack ps`. */
import { listStacks, type StackSummary } from '../../../compose/deploy/stack-status.js';
import { ageText } from '../../output/age-text.js';
import { addressesText } from './addresses-text.js';
import { resolveTarget } from './resolve-target.js';
import { type ClusterOptions, reportingFailure, requireContainers, withApi } from './stack-session.js';
import { stderr, stdout } from '../../../server/process/terminal.js';
import { columnsOf } from '../../../server/process/table.js';

interface StatusFlags extends ClusterOptions {
  readonly output?: 'json';
}

const ageOf = (time: string): string => ageText(Math.max(0, Date.now() - Date.parse(time)));

function statusOf({ services, ready, stopped }: StackSummary): string {
  if (services === 0) return 'removed';
  if (ready + stopped < services) return 'not ready';
  if (stopped === 0) return 'ready';
  return ready === 0 ? 'stopped' : `${stopped} stopped`;
}

export const showStacks = (flags: StatusFlags): Promise<void> =>
  reportingFailure(() =>
    withApi(undefined, flags, async (api) => {
      const stacks = await listStacks(api);
      if (flags.output === 'json') return stdout.json(stacks);
      if (stacks.length === 0) return void stderr.line('No stacks found');
      stdout.lines(
        columnsOf([
          ['NAME', 'NAMESPACE', 'STATUS', 'SERVICES', 'VOLUMES', 'AGE'],
          ...stacks.map((stack) => {
            const { name, namespace, services, ready, volumes, createdAt } = stack;
            return [name, namespace, statusOf(stack), `${ready}/${services}`, String(volumes), ageOf(createdAt)];
          }),
        ]),
      );
    }),
  );

export const showContainers = (words: readonly string[], flags: StatusFlags): Promise<void> =>
  reportingFailure(async () => {
    const { stack, services } = await resolveTarget('ps', words, flags);
    await withApi(stack, flags, async (api) => {
      const all = await requireContainers(api, stack, services);
      const containers = all.filter(({ service }) => services.length === 0 || services.includes(service));
      if (flags.output === 'json') return stdout.json(containers);
      stdout.lines(
        columnsOf([
          ['SERVICE', 'POD', 'IMAGE', 'STATUS', 'RESTARTS', 'AGE', 'NODE', 'PORTS'],
          ...containers.map(
            ({ service, pod = '<none>', image, status, restarts, createdAt, node = '<none>', ports }) => [
              service,
              pod,
              image,
              status,
              String(restarts),
              ageOf(createdAt),
              node,
              addressesText(ports),
            ],
          ),
        ]),
      );
    });
  });
