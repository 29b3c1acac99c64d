/** `troupe stack rm`. */
import { removeStack } from '../../../compose/deploy/remove-stack.js';
import { CLAIM } from '../../../compose/deploy/stack-api.js';
import { serviceOf } from '../../../compose/deploy/stack-objects.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { checkOrigin, listWorkloads } from '../../../compose/operate/list-workloads.js';
import { resolveTarget } from './resolve-target.js';
import { type ClusterOptions, missingStack, reporter, reportingFailure, shortList, withApi } from './stack-session.js';
import { dockerCommand } from '../../../compose/deploy/docker-command.js';
import { stdout } from '../../../server/process/terminal.js';
import { withLockedApi } from './locked-session.js';

interface RemoveFlags extends ClusterOptions {
  readonly file?: readonly string[];
  readonly volumes: boolean;
  readonly dryRun: boolean;
  readonly timeout: number;
}

export async function remove(words: readonly string[], flags: RemoveFlags): Promise<void> {
  const { stack, services, local } = await resolveTarget('rm', words, flags);
  if (services.length > 0)
    throw new Error(
      `rm removes a whole stack: use \`${followUpLine('stack', ['stop', '-p', stack, ...services])}\` for the service, or pass only -p ${services[0]} for a stack of that name`,
    );
  // With Compose, the file limits which volumes are deleted.
  if (flags.volumes && flags.file)
    throw new Error(
      `--volumes deletes all volumes of stack ${stack}, not only those of the file: omit --file, and pass -p ${stack}; nothing was changed`,
    );
  if (local) checkOrigin(await withApi(stack, flags, (api) => listWorkloads(api, stack)), local);
  await removeNamed(stack, flags);
}

const removeNamed = (stack: string, flags: RemoveFlags): Promise<void> =>
  reportingFailure(() =>
    withLockedApi(stack, flags, async (api) => {
      const announce = (volumes: readonly string[]) => {
        for (const volume of volumes)
          stdout.line(`${flags.dryRun ? 'Would delete' : 'Deleting'} the data in ${volume}`);
      };
      const ports = { docker: dockerCommand, reporter, announce };
      const removal = await removeStack(api, stack, { ...flags, timeoutMs: flags.timeout }, ports);
      if (!removal) throw await missingStack(api, stack);
      const { deleted, keptClaims, foreign } = removal;
      const namesOf = (wanted: string) =>
        deleted.filter(({ kind }) => kind === wanted).map(({ metadata }) => metadata.name);
      const services = new Set(
        deleted.filter(({ kind }) => kind !== CLAIM).flatMap((object) => serviceOf(object) ?? []),
      );
      const lists = { services: [...services].toSorted(), volumes: namesOf(CLAIM), namespace: namesOf('Namespace') };
      for (const [what, names] of Object.entries(lists))
        if (names.length > 0) stdout.line(`${flags.dryRun ? 'Would delete' : 'Deleted'} ${what}: ${shortList(names)}`);
      const kept = flags.dryRun ? 'Would keep' : 'Kept';
      if (keptClaims.length > 0) {
        const command = followUpLine('stack', [
          'rm',
          '--volumes',
          ...(flags.namespace ? ['-n', flags.namespace] : []),
          stack,
        ]);
        stdout.line(
          `${kept} volumes: ${shortList(keptClaims.map(({ metadata }) => metadata.name))}. \`${command}\` deletes them.`,
        );
      }
      if (foreign.length > 0)
        stdout.line(`${kept} namespace ${api.namespace}, which also contains ${shortList(foreign)}`);
      if (foreign.some((id) => id.startsWith('VolumeBackup/')))
        stdout.line('Its VolumeBackups list the backups of its data. Those stay in the target if you delete it.');
    }),
  );
