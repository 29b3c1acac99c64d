/** Runs `troupe stack stop`, `start`, `restart` and `rollback` in the tab, with their lock and their guards. */
import { ignoring } from '../../client/server-error.js';
import { isDistributed } from '../../compose/deploy/claim-support.js';
import type { Docker } from '../../compose/deploy/docker-command.js';
import { HistoryStore } from '../../compose/deploy/history-store.js';
import { checkKeptData, pullEarlierImages, rollBackStack } from '../../compose/deploy/roll-back-stack.js';
import { planRollback, type RollbackPlan } from '../../compose/deploy/rollback-plan.js';
import { explainFailure } from '../../compose/deploy/rollout-failure.js';
import { STACK_KINDS, type StackApi } from '../../compose/deploy/stack-api.js';
import type { Reporter } from '../../compose/deploy/stack-error.js';
import { StackLock } from '../../compose/deploy/stack-lock.js';
import { type ControlRequest, controlServices } from '../../compose/operate/control-services.js';
import { listWorkloads } from '../../compose/operate/list-workloads.js';
import { ForegroundClock } from '../../runtime/process/clock.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { session } from '../api/session.js';
import { browserApi } from './browser-api.js';

export interface StackTarget {
  readonly namespace: string;
  readonly stack: string;
  /** Empty for all. */
  readonly services: readonly string[];
}

export interface Rollback {
  readonly plan: RollbackPlan;
  readonly store: HistoryStore;
}

const timeoutMs = 300_000;
/** Longer than the Lease of a command that was killed. */
const LOCK_WAIT_MS = 60_000;
const docker = { inspect: () => Promise.reject(new Error('a browser has no Docker')) } as unknown as Docker;

async function withLock(
  { namespace, stack }: StackTarget,
  reporter: Reporter,
  work: (api: StackApi) => Promise<void>,
): Promise<void> {
  const api = browserApi(namespace);
  const holder = `the dashboard of ${session.get().user?.name} (${crypto.randomUUID().slice(0, 8)})`;
  const lock = new StackLock(api, stack, { holder, timeoutMs: LOCK_WAIT_MS, clock: new ForegroundClock(), reporter });
  const askFirst = (event: Event): void => event.preventDefault();
  addEventListener('beforeunload', askFirst);
  try {
    await lock.acquire();
    await work(api);
  } finally {
    await lock.release();
    removeEventListener('beforeunload', askFirst);
  }
}

export const control = (action: ControlRequest['action'], target: StackTarget, reporter: Reporter): Promise<void> =>
  withLock(target, reporter, async (api) => {
    const workloads = await listWorkloads(api, target.stack);
    if (workloads.length === 0) throw new Error(`stack ${target.stack} is not deployed`);
    await controlServices(api, { ...target, action, workloads, project: undefined, timeoutMs }, { docker, reporter });
  });

/** Writes nothing. Throws if there is no earlier version. */
export async function readRollback(
  { namespace, stack, services }: StackTarget,
  api = browserApi(namespace),
): Promise<Rollback> {
  const objects = await api.listAll(STACK_KINDS);
  const store = await HistoryStore.open(api, stack, objects);
  if (store.damage && store.history.length === 0) throw new Error(store.damage);
  return { store, plan: planRollback(stack, store.history, objects, services) };
}

/** The user has agreed only to what was `shown`, so this throws if the stack has changed since. */
export const rollBack = (target: StackTarget, shown: Rollback, reporter: Reporter): Promise<void> =>
  withLock(target, reporter, async (api) => {
    const { stack } = target;
    const { plan, store } = await readRollback(target, api);
    if (!deepEqual([store.history, plan.services], [shown.store.history, shown.plan.services]))
      throw new Error(`stack ${stack} has changed meanwhile, so nothing was rolled back: review the rollback again`);
    const namespace = await api.find('Namespace', target.namespace).catch(ignoring(403));
    const run = {
      api,
      stack,
      store,
      docker,
      reporter,
      timeoutMs,
      detach: false,
      isDistributed: isDistributed(namespace),
    };
    await checkKeptData(plan, run);
    await pullEarlierImages(plan, run);
    const result = await rollBackStack(plan, run);
    if (result.outcome !== 'done') throw await explainFailure(api, stack, [], result);
  });
