import test from 'ava';
import type { BackupItem } from '../../../../../features/backups/client/target/backup-contents.js';
import { RestoredHostPaths } from '../../../../../features/backups/client/namespace/restored-host-paths.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';
import { isStoppedByUser, startPatch } from '../../../../../schemas/stacks/service-actions.js';
import { stubClient } from '../../../../harness/stage/stub-client.js';

const workload = (kind: string, name: string, spec: object) =>
  ({ apiVersion: 'v1', kind, metadata: { namespace: 'forum', name }, spec }) as unknown as KubeObject;

async function restoreOnAnotherNode(drafts: KubeObject[], stack?: string) {
  const nodes = { items: ['m1', 'm2'].map((name) => ({ metadata: { name } })), metadata: {} };
  const client = stubClient(() => nodes);
  const hostPaths = new RestoredHostPaths(client, undefined as never, 'm1', undefined);
  const objects = drafts
    .filter(({ metadata }) => metadata.name !== 'other')
    .map((one) => `${one.kind}/${one.metadata.name}`);
  const items = ['/state', '/uploads'].map((name) => ({
    kind: 'HostPath',
    namespace: 'forum',
    name,
    description: `the host path ${name}`,
    objects,
    snapshot: { node: 'm2' },
    stack: stack && { name: stack },
  }));
  const remarks = { notes: [], risks: [] as string[] };
  await hostPaths.plan(items as unknown as BackupItem[], false, remarks);
  hostPaths.stopWorkloads(drafts, remarks);
  return { risks: remarks.risks.join('\n'), lines: (await hostPaths.restore([])).join('\n') };
}

test("a stack whose bind mounts are on another node is restored stopped, and keeps its replicas' count", async (t) => {
  const web = workload('Deployment', 'web', { replicas: 2 });
  const { risks, lines } = await restoreOnAnotherNode([web], 'forum');
  t.true(isStoppedByUser(web));
  t.like(startPatch(web), { spec: { replicas: 2 } });
  t.regex(risks, /without pods.*--host-path \/state.*node m2[^]*--host-path \/uploads/);
  t.regex(lines, /stack start -n forum forum$/);
});

test('other workloads with such a host path get no pods, and one that cannot wait is a warning', async (t) => {
  const drafts = [
    workload('StatefulSet', 'db', { replicas: 3 }),
    workload('CronJob', 'report', {}),
    workload('Pod', 'bare', {}),
    workload('Deployment', 'other', { replicas: 1 }),
  ];
  const { risks, lines } = await restoreOnAnotherNode(drafts);
  t.deepEqual(
    drafts.map(({ spec }) => spec),
    [{ replicas: 0 }, { suspend: true }, {}, { replicas: 1 }],
  );
  t.regex(lines, /scale statefulset\/db -n forum --replicas=3\n.*patch cronjob\/report/);
  t.regex(risks, /Pod\/bare uses the host path \/state, and starts with whatever that has/);
});
