/** `troupe stack stop`, `start` and `restart`. */
import { dockerCommand } from '../../../compose/deploy/docker-command.js';
import { directoryOf } from '../../../compose/deploy/stamp-workloads.js';
import { type ControlRequest, controlServices } from '../../../compose/operate/control-services.js';
import { checkOrigin, listWorkloads } from '../../../compose/operate/list-workloads.js';
import { serviceNameOf } from '../../../schemas/stacks/service-actions.js';
import { loadQuietly } from './load.js';
import { resolveTarget, type TargetOptions } from './resolve-target.js';
import { checkServices, missingStack, reporter, reportingFailure } from './stack-session.js';
import { withLockedApi } from './locked-session.js';

export const control = (
  action: ControlRequest['action'],
  words: readonly string[],
  flags: TargetOptions & { readonly waitTimeout: number },
): Promise<void> =>
  reportingFailure(async () => {
    const { stack, services, local } = await resolveTarget(action, words, flags);
    const loaded = local ?? (await loadQuietly(stack, flags).catch(() => undefined));
    await withLockedApi(stack, { ...flags, timeout: flags.waitTimeout }, async (api) => {
      const workloads = await listWorkloads(api, stack);
      if (workloads.length === 0) throw await missingStack(api, stack);
      checkServices(stack, services, workloads.map(serviceNameOf));
      if (local) checkOrigin(workloads, local);
      const isOwnFile = local ?? workloads.some((workload) => directoryOf(workload) === loaded?.directory);
      const project = isOwnFile ? loaded?.project : undefined;
      const disabled = isOwnFile ? loaded?.disabledServices : undefined;
      const request = { action, stack, services, workloads, project, disabled, timeoutMs: flags.waitTimeout };
      await controlServices(api, request, { docker: dockerCommand, reporter });
    });
  });
