/** Records what a deployment changes, and brings back the earlier version of failed services that have no data. */
import { withImageVolumes } from '../../migrations/readers/compose/deploy/with-image-volumes.js';
import type { Pod } from '../../schemas/meta/object.js';
import type { Plan, ServicePlan } from './plan.js';
import { isUnchanged } from './plan-step.js';
import { type Change, changeOf, earlierWorkloads, type Revision, servicesOf, withDeployment } from './revisions.js';
import { rollBackStack, type RollbackRun } from './roll-back-stack.js';
import { checkEarlierBinds } from './moved-binds.js';
import { planRollback } from './rollback-plan.js';
import type { RolloutResult } from './rollout.js';
import { CLAIM, STACK_KINDS } from './stack-api.js';
import { StackError } from './stack-error.js';
import { belongsTo, hasCondition, isTerminating, isWorkload, serviceOf } from './stack-objects.js';
import { ServiceTies, tiedText } from './tied-services.js';
import { areImagePathsKnown, writesData } from './template-references.js';
import type { PlanInput } from './prepare-plan.js';
import { isAddressStep } from './address-steps.js';
import { formatTime } from '../../schemas/meta/time.js';

export interface UpdateRun extends RollbackRun {
  /** The command line that rolls back these services, or the whole deployment. */
  readonly rollbackLine: (services: readonly string[]) => string;
}

/** A short `--timeout` is no reason to leave a rollback half done. */
const REVERT_MS_MIN = 60_000;
const DEPLOY_AGAIN = 'Correct the problem, then deploy again.';

function changesOf({ shared, services, pruned }: Plan): Change[] {
  // A stable address stays through a rollback, as long as its service does.
  const existing = services.filter(({ workloadStep }) => workloadStep.live).map(({ name }) => name);
  const undone = shared.filter((step) => !(isAddressStep(step) && existing.includes(serviceOf(step.object)!)));
  const steps = [...undone, ...services.flatMap((service) => [...service.steps, service.workloadStep])];
  const changed = steps.filter(
    (step) => !isUnchanged(step) && !step.isStart && step.action !== 'rerun' && step.object.kind !== CLAIM,
  );
  return [
    ...changed.map(({ object, live }) => changeOf(object, live)),
    ...pruned.map((live) => ({ ...changeOf(live, live), isPruned: true })),
  ];
}

/** A crashing container is ready now and then, so one that has restarted does not count. */
function isWorking(service: string, pods: readonly Pod[]): boolean {
  const own = pods.filter((pod) => serviceOf(pod) === service && !isTerminating(pod));
  const isWell = (pod: Pod) =>
    pod.status?.phase === 'Succeeded' ||
    (hasCondition(pod, 'Ready') && !pod.status?.containerStatuses?.[0]?.restartCount);
  return own.length > 0 && own.every(isWell);
}

/** Call before the first write. Returns undefined for a first deployment, and for one that changes nothing. */
export async function recordDeployment(
  plan: Plan,
  { survey: { objects }, pods, images }: Pick<PlanInput, 'survey' | 'pods' | 'images'>,
  { stack, store }: UpdateRun,
): Promise<Revision | undefined> {
  const changes = changesOf(plan).map((change) => withImageVolumes(change, images));
  if (changes.length === 0 || !objects.some((one) => isWorkload(one) && belongsTo(stack, one))) return undefined;
  const works = (name: string): boolean => isWorking(name, pods);
  await store.save(withDeployment(store.history, changes, works, formatTime(Date.now()), store.damagedNumber));
  return store.history[0];
}

/** Notes which new versions work. */
export async function recordResult(plan: Plan, { states }: RolloutResult, { store }: UpdateRun): Promise<void> {
  const [last, ...earlier] = store.history;
  const removed = plan.pruned.map(serviceOf).filter((name) => !plan.services.some((one) => one.name === name));
  const isOpen = (name: string) =>
    !removed.includes(name) && ['starting', 'failed', undefined].includes(states.get(name)?.phase);
  if (last) await store.save([{ ...last, unproven: last.unproven.filter(isOpen) }, ...earlier]);
}

/** An image whose VOLUME paths are unknown may have written data, unless it never started. */
function mayHaveData({ name, workload }: ServicePlan, changes: readonly Change[], { states }: RolloutResult): boolean {
  const hasRun = states.has(name) && !states.get(name)!.detail.startsWith('cannot pull');
  return (!areImagePathsKnown(workload) && hasRun) || [workload, ...earlierWorkloads(changes)].some(writesData);
}

/** Also rolls back the services that were still starting, because they may be about to fail. Returns the advice. */
export async function revertFailed(
  plan: Plan,
  result: RolloutResult,
  isRecorded: boolean,
  run: UpdateRun,
): Promise<string[]> {
  const revision = run.store.history[0];
  if (!revision || (!isRecorded && revision.unproven.length === 0)) return [`Nothing was rolled back. ${DEPLOY_AGAIN}`];
  const own = (name: string) => revision.changes.filter(({ service }) => service === name);
  const broken = plan.services.filter(
    ({ name, mustComplete }) =>
      !mustComplete && revision.unproven.includes(name) && own(name).some(({ wasServing }) => wasServing),
  );
  const withData = broken.filter((service) => mayHaveData(service, own(service.name), result)).map(({ name }) => name);
  // One location's failure must not roll back all others. Without changes, the failure may be long after the update.
  const isAutomatic = isRecorded && !run.isDistributed;
  const names = isAutomatic ? chooseReverted(plan, revision, broken, result) : [];
  const lines = names.length > 0 ? await revert(revision, names, result, run) : [];
  for (const name of withData.filter((one) => result.states.has(one)))
    lines.push(
      `Service ${name} was not rolled back, because it may have migrated its data. If the earlier version can read that, run \`${run.rollbackLine([name])}\`.`,
    );
  const removed = plan.pruned.filter(isWorkload).map((workload) => serviceOf(workload)!);
  for (const name of removed.filter((one) => !names.includes(one) && !plan.services.some((kept) => kept.name === one)))
    lines.push(`Service ${name} was already removed.`);
  const isLeft = servicesOf(run.store.history[0]?.changes ?? []).length > 0;
  const start = lines.length > 0 ? '' : 'Nothing was rolled back. ';
  return [...lines, `${start}${DEPLOY_AGAIN}${isLeft ? ` \`${run.rollbackLine([])}\` undoes this deployment.` : ''}`];
}

/** Adds new services that took the place of a working one, as after a rename, and those that the others need. */
function chooseReverted(
  { shared, services }: Plan,
  { changes, unproven }: Revision,
  broken: readonly ServicePlan[],
  result: RolloutResult,
): string[] {
  const own = (name: string) => changes.filter(({ service }) => service === name);
  const isStateless = (name: string) => {
    const service = services.find((one) => one.name === name);
    return service ? !mayHaveData(service, own(name), result) : !earlierWorkloads(own(name)).some(writesData);
  };
  const canReturn = (name: string) => isStateless(name) && own(name).some(({ wasServing }) => wasServing);
  const ties = new ServiceTies(changes, [
    ...shared.map(({ object }) => object),
    ...services.flatMap(({ objects, workload }) => [...objects, workload]),
  ]);
  const successors = unproven.filter((name) => ties.predecessorsOf(name).some(canReturn));
  return ties.extend([...broken.map(({ name }) => name), ...successors].filter(isStateless), isStateless);
}

async function revert(
  revision: Revision,
  names: readonly string[],
  { states }: RolloutResult,
  run: UpdateRun,
): Promise<string[]> {
  const { api, stack, store, reporter } = run;
  const shown = names.filter((name) => states.has(name));
  for (const name of shown) reporter.progress(`${name}: rolling back`);
  try {
    const plan = planRollback(stack, store.history, await api.listAll(STACK_KINDS), names);
    // The empty revision keeps `deploy || rollback` from also undoing the deployment before.
    const marker = plan.history[0]?.number === revision.number ? [] : [{ ...revision, changes: [], unproven: [] }];
    const timeoutMs = Math.max(run.timeoutMs, REVERT_MS_MIN);
    await checkEarlierBinds(plan, { ...run, timeoutMs });
    const after = await rollBackStack({ ...plan, history: [...marker, ...plan.history] }, { ...run, timeoutMs });
    const lines = plan.services
      .filter(({ name, change }) => shown.includes(name) || change === 'restored')
      .map(({ name, change }) =>
        change === 'removed' || change === 'not run again'
          ? `Service ${name} was ${change}.`
          : `Service ${name} was ${change} to its previous version: ${after.states.get(name)?.detail ?? 'starting'}.`,
      );
    return plan.tied.length > 0 ? [...lines, `However, ${tiedText(plan.tied)}.`] : lines;
  } catch (error) {
    const details = error instanceof StackError ? error.details : [];
    return [`Failed to roll back ${names.join(', ')}: ${(error as Error).message}`, ...details];
  }
}
