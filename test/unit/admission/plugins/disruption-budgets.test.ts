import test from 'ava';
import { Admission } from '../../../../runtime/writes/admission.js';
import { evictPod, evictionOf } from '../../../../runtime/writes/eviction.js';
import { disruptionBudgets } from '../../../../admission/plugins/disruption-budgets.js';
import { ConflictError, type StatusError } from '../../../../schemas/errors.js';
import { pod as definition } from '../../../../schemas/kinds/pod/pod.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { FakeCache } from '../../../harness/stage/gateway-fakes.js';

const METADATA = { namespace: 'default', uid: 'u', resourceVersion: '7', creationTimestamp: '2026-01-01T00:00:00Z' };

const aPod = (more: any = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web', labels: { app: 'web' }, ...METADATA, ...more.metadata },
  spec: { containers: [] },
  status: {
    phase: 'Running',
    conditions: [{ type: 'Ready', status: more.unready ? 'False' : 'True' }],
    ...more.status,
  },
});

const aBudget = (status: any, spec: any = {}, name = 'pdb') => ({
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name, generation: 1, ...METADATA },
  spec: { selector: { matchLabels: { app: 'web' } }, ...spec },
  status: {
    observedGeneration: 1,
    currentHealthy: 3,
    desiredHealthy: 2,
    expectedPods: 3,
    disruptionsAllowed: 1,
    ...status,
  },
});

const open = (pod: any, ...budgets: any[]) => {
  const evictions: any[] = [];
  const written: any[] = [];
  const refusals: unknown[] = [];
  const cache = new FakeCache();
  for (const budget of budgets) cache.put(budget);
  const cluster: any = {
    read: async () => ({ object: cache.get('default/pdb')?.object }),
    replace: async (_: string, object: any, options: any) => {
      written.push({ status: object.status, target: options.target });
      if (refusals.length > 0) throw refusals.shift();
    },
  };
  const plugIn = disruptionBudgets({ loaded: () => cache } as any, new ManualClock());
  const lookers = new Admission([plugIn]).pluginsFor(definition, 'CREATE', 'eviction')!;
  const send = async (message: any): Promise<any> => {
    evictions.push(message);
    pod.status.phase = 'Running';
    if (refusals.length > 0) throw refusals.shift();
    return { result: 'terminating' };
  };
  const readPod = async (): Promise<any> => ({ object: pod, resourceVersion: pod.metadata.resourceVersion });
  const evict = async (options: object = {}): Promise<{ status: number; body: any }> => {
    const key = 'default/web';
    const message = {
      preconditions: {},
      reason: 'EvictionByEvictionAPI',
      message: 'evicting',
      dryRun: false,
      ...options,
    };
    const about = { id: '1', definition, key, operation: 'CREATE', subresource: 'eviction' } as const;
    const originator = { username: 'anna', groups: [], class: 'user' } as const;
    const asked = { originator, dryRun: message.dryRun, options: message, warnings: [] };
    const request = { ...about, ...asked, object: evictionOf(key, message) };
    try {
      await evictPod(request, lookers, message, { cluster, readPod, send });
      return { status: 201, body: undefined };
    } catch (error) {
      return { status: (error as StatusError).code, body: error };
    }
  };
  return { evictions, written, refusals, evict };
};

const aConflict = () => new ConflictError({ group: '', resource: 'pods', name: 'web' });

test('an eviction decrements disruptionsAllowed before the pod is deleted', async (t) => {
  const { evict, evictions, written } = open(aPod(), aBudget({}));
  const answer = await evict({ gracePeriodSeconds: 5, preconditions: { uid: 'u' } });
  t.is(answer.status, 201);
  t.like(written[0], { target: 'status' });
  t.like(written[0].status, { disruptionsAllowed: 0, disruptedPods: { web: '2026-01-01T00:00:00Z' } });
  t.like(written[0].status.conditions[0], { type: 'DisruptionAllowed', status: 'False', reason: 'InsufficientPods' });
  t.like(evictions[0], { gracePeriodSeconds: 5, preconditions: { uid: 'u' }, reason: 'EvictionByEvictionAPI' });
});

test('an exhausted budget returns 429 with its name and the cause, and nothing is evicted', async (t) => {
  const { evict, evictions, written } = open(aPod(), aBudget({ disruptionsAllowed: 0, currentHealthy: 2 }));
  const { status, body: refused } = await evict();
  t.is(status, 429);
  t.is(refused.message, "Cannot evict pod as it would violate the pod's disruption budget.");
  const message = 'The disruption budget pdb needs 2 healthy pods and has 2 currently';
  t.deepEqual(refused.details.causes, [{ reason: 'DisruptionBudget', message }]);
  t.deepEqual([evictions, written], [[], []]);
});

test('a budget that its controller has not observed yet returns 429 with a retry after 10 seconds', async (t) => {
  const { evict } = open(aPod(), aBudget({ observedGeneration: 0 }));
  const { status, body: refused } = await evict();
  t.is(status, 429);
  t.is(refused.details.retryAfterSeconds, 10);
  t.is(refused.details.causes[0].message, 'The disruption budget pdb is still being processed by the server.');
});

test('a dry run checks the budget and writes nothing', async (t) => {
  const { evict, evictions, written } = open(aPod(), aBudget({}));
  t.is((await evict({ dryRun: true })).status, 201);
  t.deepEqual(written, []);
  t.true(evictions[0].dryRun);
  const refusing = open(aPod(), aBudget({ disruptionsAllowed: 0 }));
  t.is((await refusing.evict({ dryRun: true })).status, 429);
});

test('a pod covered by two budgets returns 500', async (t) => {
  const { evict } = open(aPod(), aBudget({}), aBudget({}, {}, 'other'));
  const { status, body: refused } = await evict();
  t.is(status, 500);
  t.regex(refused.message, /^This pod has more than one PodDisruptionBudget/);
});

test('pending, finished and terminating pods bypass the budget, unless they start running meanwhile', async (t) => {
  for (const pod of [aPod({ status: { phase: 'Failed' } }), aPod({ metadata: { deletionTimestamp: 'x' } })]) {
    const { evict, evictions } = open(pod, aBudget({ disruptionsAllowed: 0 }));
    t.is((await evict()).status, 201);
    t.is(evictions[0].preconditions.resourceVersion, undefined);
  }
  const pending = aPod({ status: { phase: 'Pending' } });
  const { evict, evictions, refusals } = open(pending, aBudget({ disruptionsAllowed: 0 }));
  refusals.push(aConflict());
  t.is((await evict()).status, 429);
  t.is(evictions[0].preconditions.resourceVersion, '7');
});

test('an unready pod bypasses the budget only if enough pods are healthy or the policy is AlwaysAllow', async (t) => {
  const none = { disruptionsAllowed: 0 };
  const enough = open(aPod({ unready: true }), aBudget(none));
  t.is((await enough.evict()).status, 201);
  t.is(enough.evictions[0].preconditions.resourceVersion, '7', 'the eviction requires that the pod is still unready');
  const few = { ...none, currentHealthy: 1 };
  t.is((await open(aPod({ unready: true }), aBudget(few)).evict()).status, 429);
  const always = aBudget(few, { unhealthyPodEvictionPolicy: 'AlwaysAllow' });
  t.is((await open(aPod({ unready: true }), always).evict()).status, 201);
});

test('after a conflict, the budget is read and checked again', async (t) => {
  const { evict, written, refusals } = open(aPod(), aBudget({}));
  refusals.push(aConflict());
  t.is((await evict()).status, 201);
  t.is(written.length, 2);
});
