/** Runs one table of states through every reader of a workload's health. */
import test from 'ava';
import { rolloutStatusOf } from '../../../cli/commands/k/rollout-wording.js';
import { distributedState } from '../../../compose/deploy/distributed-state.js';
import { listStacks } from '../../../compose/deploy/stack-status.js';
import { batchFailures } from '../../../features/federation/controller/batch-failures.js';
import { hasRolledOut, progressOf } from '../../../features/federation/controller/status/member-progress.js';
import { rules } from '../../../features/problems/finder/rules.js';
import { assess } from '../../../health/assess.js';
import { workloadStatus } from '../../../health/object-status.js';
import { keptPodsOf } from '../../../health/replica-counts.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { stackLabels } from '../../../schemas/stacks/stack-labels.js';
import { workloadStates } from './workload-states.js';

const typeOf = ({ kind }: KubeObject): string => `${kind.toLowerCase()}s.${kind === 'Job' ? 'batch' : 'apps'}`;

function rolloutStatus(object: KubeObject): 'done' | 'waiting' | 'error' {
  try {
    return rolloutStatusOf(object).done ? 'done' : 'waiting';
  } catch {
    return 'error';
  }
}

async function isReadyInStackList(object: KubeObject): Promise<boolean> {
  const labels = { [stackLabels.stack]: 'shop', [stackLabels.service]: 'web' };
  const service = { ...object, metadata: { ...object.metadata, labels } };
  const api = { listAll: async (kinds: string[]) => (kinds.includes('Deployment') ? [service] : []) };
  const [stack] = await listStacks(api as never);
  return stack!.ready === 1;
}

/** Leaves out the findings that need an Event, or a federated namespace. */
function problemsOf(object: KubeObject): string[] {
  const findings = rules.find(({ type }) => type === typeOf(object))!.find(object);
  const own = findings.filter(({ event, alert }) => !event?.isRequired && alert !== 'KubeJobNotCompleted');
  return own.map(({ reason }) => reason);
}

/** As if the object were the copy in a member or a site. */
const asWork = ({ spec, status, metadata }: KubeObject) =>
  ({
    isApplied: true,
    revision: 'r',
    replicas: spec.replicas,
    object: { generation: metadata.generation, status },
  }) as never;

function isRolledOutInMember(object: KubeObject): boolean {
  const progress = progressOf(typeOf(object), asWork(object), 'r');
  return hasRolledOut(progress, keptPodsOf(object, progress.desired));
}

function hasFailedInSite(job: KubeObject): boolean {
  const state = {
    source: { type: 'jobs.batch', object: { ...job, status: {} } },
    works: new Map([['a', asWork(job)]]),
  };
  return batchFailures(state as never, [{ name: 'a' }] as never).some(({ reason }) => reason === 'JobFailed');
}

/** A member has none of the hub's conditions, and a copy that is being deleted is not asked. */
const isLocal = ({ status, metadata }: KubeObject): boolean =>
  !metadata.deletionTimestamp && !['Propagated', 'ReplicasAvailable'].includes(status?.conditions?.[0].type);

test('the table has at least 40 states', (t) => {
  t.true(workloadStates.length >= 40);
});

for (const { title, object, serving, rollout, word, problem } of workloadStates) {
  const isHealthy = serving === 'all' && rollout === 'done';

  test(`every reader agrees on ${title}`, async (t) => {
    t.like(assess(object), { serving, rollout });

    const shown = workloadStatus(object);
    t.is(shown.status, word, 'the dashboard');
    t.is(shown.health === 'ok', isHealthy, "the dashboard's tone");

    t.is(await isReadyInStackList(object), isHealthy || word === 'Complete', 'stack ls');
    t.deepEqual(problemsOf(object), problem ? [problem] : [], 'problems');
    if (rollout === 'failed') t.truthy(problem, 'a failure is a problem');

    const { phase } = distributedState(object, false);
    if (object.kind === 'Job') {
      t.is(phase === 'ready', isHealthy, 'stack deploy');
      t.is(hasFailedInSite(object), rollout === 'failed', 'a Placement');
      return;
    }
    t.is(phase === 'failed', rollout === 'failed' || word === 'NoNodes', 'stack deploy fails');
    t.is(phase === 'ready', rollout === 'done' && word !== 'NoNodes', 'stack deploy ends');
    if (isLocal(object)) t.is(isRolledOutInMember(object), rollout === 'done', 'federation');
    if (object['spec'].updateStrategy?.type === 'OnDelete') return;
    const unlessStalled = rollout === 'done' ? 'done' : 'waiting';
    t.is(
      rolloutStatus(object),
      word === 'Stalled' || title.endsWith('a member rejects') ? 'error' : unlessStalled,
      'rollout status',
    );
  });
}
