import test from 'ava';
import { checkEarlierBinds } from '../../../../compose/deploy/moved-binds.js';
import type { RollbackPlan } from '../../../../compose/deploy/rollback-plan.js';
import type { StackApi } from '../../../../compose/deploy/stack-api.js';
import { StackError } from '../../../../compose/deploy/stack-error.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import { labelsOfStack } from '../../../../schemas/stacks/stack-labels.js';

function mounting(path: string, node = 'a'): object {
  const nodeSelectorTerms = [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] }];
  const spec = {
    affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
    volumes: [{ name: 'v', hostPath: { path } }],
    containers: [{ name: 'db', volumeMounts: [{ name: 'v', mountPath: '/data' }] }],
  };
  return {
    kind: 'Deployment',
    metadata: { name: 'db', labels: labelsOfStack('shop', 'db') },
    spec: { template: { spec } },
  };
}

/** A node's disk: the hostPath type of each path, or `denied`. */
type Disk = Readonly<Record<string, string>>;

function eventOf(pod: Pod, disk: Disk): object {
  const { path, type } = pod.spec.volumes![0]!.hostPath!;
  const cause = disk[path] === 'denied' ? 'EACCES' : `${path} is not a ${type}`;
  if (disk[path] === type) return { reason: 'Created' };
  return { reason: 'FailedMount', message: `hostPath type check failed: ${cause}` };
}

/** Rolls back to /old on node a. Returns the refusals and warnings. */
async function rollBack(live: object | undefined, disk: Disk, isDistributed = false): Promise<string> {
  let pod: Pod | undefined;
  const api = {
    find: async () => pod,
    apply: async (applied: Pod) => (pod = applied),
    delete: async () => (pod = undefined),
    list: async () => ({ items: [eventOf(pod!, disk)] }),
  } as unknown as StackApi;
  const lines: string[] = [];
  const reporter = { progress: () => {}, warn: (line: string) => void lines.push(`warning: ${line}`) };
  const plan = { restored: [{ object: mounting('/old'), live }] } as unknown as RollbackPlan;
  try {
    await checkEarlierBinds(plan, { api, stack: 'shop', reporter, isDistributed, timeoutMs: Number.POSITIVE_INFINITY });
  } catch (error) {
    if (!(error instanceof StackError)) throw error;
    lines.push(...error.details.map((line) => `refusal: ${line}`));
  }
  return lines.join('\n');
}

test('a rollback is refused if the node lacks a bind source, whatever the current version mounts', async (t) => {
  for (const live of [mounting('/new'), mounting('/old'), undefined])
    t.regex(await rollBack(live, { '/new': 'Directory' }), /^refusal: service db would mount \/old, but it no longer/);
});

test('a rollback returns to a directory, file or socket that the node has', async (t) => {
  for (const type of ['Directory', 'File', 'Socket']) t.is(await rollBack(mounting('/new'), { '/old': type }), '');
});

test('a rollback is refused if it changes a bind source that cannot be checked', async (t) => {
  for (const live of [mounting('/new'), mounting('/old', 'b'), undefined])
    t.regex(await rollBack(live, { '/old': 'denied' }), /^refusal: .*cannot be checked.*EACCES.*deploy the earlier/);
  t.regex(await rollBack(mounting('/new'), {}, true), /^refusal: .*sites or members/);
});

test('an unchanged bind source that cannot be checked does not prevent a rollback', async (t) => {
  t.regex(await rollBack(mounting('/old'), { '/old': 'denied' }), /^warning: .*cannot be checked/);
  t.is(await rollBack(mounting('/old'), {}, true), '');
});
