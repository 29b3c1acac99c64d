/** `troupe stack rollback`. */
import { checkRollback } from '../../../compose/deploy/apply-rollback.js';
import { isDistributed } from '../../../compose/deploy/claim-support.js';
import { dockerCommand as docker } from '../../../compose/deploy/docker-command.js';
import { HistoryStore } from '../../../compose/deploy/history-store.js';
import { checkEarlierBinds } from '../../../compose/deploy/moved-binds.js';
import { servicesOf } from '../../../compose/deploy/revisions.js';
import { checkKeptData, pullEarlierImages, rollBackStack } from '../../../compose/deploy/roll-back-stack.js';
import { planRollback, type RollbackPlan } from '../../../compose/deploy/rollback-plan.js';
import { explainFailure } from '../../../compose/deploy/rollout-failure.js';
import { ignoring, STACK_KINDS } from '../../../compose/deploy/stack-api.js';
import { tiedText } from '../../../compose/deploy/tied-services.js';
import { checkOrigin, listWorkloads } from '../../../compose/operate/list-workloads.js';
import { serviceNameOf } from '../../../schemas/stacks/service-actions.js';
import { confirm, isInteractive } from '../../../server/process/prompt.js';
import { stdout } from '../../../server/process/terminal.js';
import { columnsOf } from '../../../server/process/table.js';
import { withLockedApi } from './locked-session.js';
import { resolveTarget, type TargetOptions } from './resolve-target.js';
import { checkServices, missingStack, reporter, reportingFailure, shortList } from './stack-session.js';

interface RollbackFlags extends TargetOptions {
  readonly detach: boolean;
  readonly dryRun: boolean;
  readonly yes: boolean;
  readonly timeout: number;
}

export const rollback = (words: readonly string[], flags: RollbackFlags): Promise<void> =>
  reportingFailure(async () => {
    const { stack, services, local } = await resolveTarget('rollback', words, flags);
    await withLockedApi(stack, flags, async (api) => {
      const [workloads, objects, namespace] = await Promise.all([
        listWorkloads(api, stack),
        api.listAll(STACK_KINDS),
        api.find('Namespace', api.namespace!).catch(ignoring(403)),
      ]);
      const store = await HistoryStore.open(api, stack, objects);
      if (store.damage) reporter.warn(store.damage);
      const known = new Set([
        ...workloads.map(serviceNameOf),
        ...servicesOf(store.history.flatMap(({ changes }) => changes)),
      ]);
      if (known.size === 0) throw await missingStack(api, stack);
      checkServices(stack, services, [...known]);
      if (local) checkOrigin(workloads, local);
      const plan = planRollback(stack, store.history, objects, services);
      if (services.length === 0 && store.history[0]!.changes.length === 0) {
        if (!flags.dryRun) await store.save(plan.history);
        return void stdout.line(
          'The last deployment failed, and was already undone. A further rollback undoes the one before it.',
        );
      }
      if (plan.tied.length > 0) reporter.warn(tiedText(plan.tied));
      const run = {
        ...flags,
        api,
        stack,
        store,
        docker,
        reporter,
        timeoutMs: flags.timeout,
        isDistributed: isDistributed(namespace),
      };
      await checkEarlierBinds(plan, run);
      await askAboutData(plan, flags);
      if (flags.dryRun) {
        await checkRollback(api, plan);
        stdout.lines(columnsOf([['SERVICE', 'CHANGE'], ...plan.services.map(({ name, change }) => [name, change])]));
        return void stdout.line(`The deployment of ${plan.deployedAt} can be undone. This dry run changed nothing.`);
      }
      await checkKeptData(plan, run);
      await pullEarlierImages(plan, run);
      const result = await rollBackStack(plan, run);
      const rows = plan.services.map(({ name, change }) => [name, change, result.states.get(name)?.detail ?? '']);
      stdout.lines(columnsOf([['SERVICE', 'CHANGE', 'STATUS'], ...rows]));
      if (result.outcome !== 'done') throw await explainFailure(api, stack, [], result);
      stdout.line(
        `Rolled back to before the deployment of ${plan.deployedAt}. The next deployment applies the file again.`,
      );
    });
  });

async function askAboutData({ services }: RollbackPlan, { yes, dryRun }: RollbackFlags): Promise<void> {
  const names = services.filter(({ hasData }) => hasData).map(({ name }) => name);
  if (names.length === 0) return;
  reporter.warn(`the data of ${shortList(names)} is not rolled back, and the later version may have migrated it`);
  if (yes || dryRun || (isInteractive() && (await confirm('Roll back anyway?', false)))) return;
  throw new Error('nothing was rolled back: pass --yes if the earlier version can read the data');
}
