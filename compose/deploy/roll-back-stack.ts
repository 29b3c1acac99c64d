/** Carries out a rollback, and waits until the earlier versions are ready. */
import type { KubeObject, Pod } from '../../schemas/meta/object.js';
import type { Project } from '../project.js';
import { applyRollback } from './apply-rollback.js';
import type { Docker } from './docker-command.js';
import type { HistoryStore } from './history-store.js';
import type { ServicePlan } from './plan.js';
import { manifestOf } from './revisions.js';
import type { RollbackPlan } from './rollback-plan.js';
import { Rollout, type RolloutResult } from './rollout.js';
import { warnOfScaledDown } from './scaled-down.js';
import { ServiceObserver } from './service-observer.js';
import { type Kind, type StackApi, WORKLOAD_KINDS } from './stack-api.js';
import { type Reporter, StackError } from './stack-error.js';
import { isWorkload, selectorOf, serviceOf } from './stack-objects.js';
import { WatchedObjects } from './watched-objects.js';
import { pullFirst } from './pull-first.js';
import { ImageVolumes } from './image-volumes.js';
import { findUnclaimedData } from './unclaimed-data.js';

export interface RollbackRun {
  readonly api: StackApi;
  readonly stack: string;
  readonly store: HistoryStore;
  readonly docker: Docker;
  readonly reporter: Reporter;
  readonly timeoutMs: number;
  readonly detach: boolean;
  readonly isDistributed: boolean;
}

/** Throws StackError if a node would delete VOLUME paths without a claim with the pods that are replaced. */
export async function checkKeptData({ restored, removed }: RollbackPlan, run: RollbackRun): Promise<void> {
  const { api, stack } = run;
  if (run.isDistributed) return;
  const workloads = [...restored.flatMap(({ live }) => live ?? []), ...removed].filter(isWorkload);
  const images = new ImageVolumes();
  images.readRecords(workloads);
  const { items } = await api.list('Pod', selectorOf(stack));
  const withoutClaims = async () => ({ canCreate: false, canMove: false });
  const unclaimed = await findUnclaimedData(api, workloads, items as Pod[], images, withoutClaims);
  const losses = unclaimed.flatMap(({ obstacle }) => obstacle ?? []);
  if (losses.length > 0)
    throw new StackError(`cannot roll back stack ${stack} and keep its data; nothing was changed`, losses);
}

/** Throws if an earlier image is gone from both its node and its registry. */
export async function pullEarlierImages({ restored }: RollbackPlan, run: RollbackRun): Promise<void> {
  const { api, stack, reporter, timeoutMs } = run;
  if (run.isDistributed) return;
  const pods = (await api.list('Pod', selectorOf(stack))).items as Pod[];
  const workloads = restored.map(({ object }) => object).filter(isWorkload);
  await pullFirst(workloads, { api, pods, reporter, hasImage: () => false, deadlineMs: performance.now() + timeoutMs });
}

export async function rollBackStack(plan: RollbackPlan, run: RollbackRun): Promise<RolloutResult> {
  const { api, stack, store, reporter, timeoutMs, detach } = run;
  const deadlineMs = performance.now() + timeoutMs;
  using watched = new WatchedObjects(api);
  const kinds: Kind[] = ['Pod', 'ReplicaSet', 'Service', ...WORKLOAD_KINDS];
  await Promise.all([...kinds.map((kind) => watched.watch(kind, selectorOf(stack))), watched.watch('Event')]);
  // The earlier file is not at hand, so a health check has until the timeout.
  const service = { restart: 'always', healthcheck: { start_period: `${timeoutMs}ms` } };
  const project = { name: stack, services: Object.fromEntries(plan.services.map(({ name }) => [name, service])) };
  const observer = new ServiceObserver(watched, project as Project, run.docker, run.isDistributed);
  const workloads = await applyRollback(plan, { api, store, remove: (objects) => watched.delete(objects, deadlineMs) });
  warnOfScaledDown(workloads, reporter);
  return await new Rollout(workloads.map(appliedService), {
    api,
    watched,
    observer,
    reporter,
    deadlineMs,
    detach,
  }).run();
}

function appliedService(live: KubeObject): ServicePlan {
  const workload = manifestOf(live);
  const workloadStep = { object: workload, action: 'keep', live } as const;
  return {
    name: serviceOf(live)!,
    workload,
    workloadStep,
    objects: [],
    steps: [],
    dependsOn: [],
    ports: [],
    mustComplete: false,
  };
}
