import test from 'ava';
import type { NodeItem } from '../../../../actors/controllers/node-view.js';
import { findAccessRefusal, isAdmittedWriter } from '../../../../features/backups/host-path-admission.js';
import { hostPathsOf, needsOf } from '../../../../schemas/backups/workload-needs.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';

const node = { name: 'm1', labels: { pool: 'system' }, taints: [] } as unknown as NodeItem;
const READ = { path: '/srv', isWrite: false, node };

const podSpec = (mount: object = {}): object => ({
  containers: [{ name: 'app', volumeMounts: [{ name: 'data', mountPath: '/data', ...mount }] }],
  volumes: [{ name: 'data', hostPath: { path: '/srv/' } }],
});
const anObject = (kind: string, spec: object): KubeObject =>
  ({ apiVersion: 'v1', kind, metadata: { namespace: 'team', name: 'db', uid: 'uid' }, spec }) as unknown as KubeObject;
const aDeployment = (spec = podSpec()): KubeObject => anObject('Deployment', { template: { spec } });
const changing = (change: object) => async (pod: KubeObject) => ({ ...pod, spec: { ...pod['spec'], ...change } });
const mountOf = ({ spec }: KubeObject): { readOnly?: boolean; subPath?: string } => spec.containers[0].volumeMounts[0];

test('a host path that a claim template replaces is neither needed nor admitted', async (t) => {
  const volumeClaimTemplates = [{ metadata: { name: 'data' } }];
  const set = anObject('StatefulSet', { template: { spec: podSpec() }, volumeClaimTemplates });
  t.deepEqual([needsOf(set), hostPathsOf(set)], [[], []]);
  t.truthy(await findAccessRefusal(set, READ, changing({})));
  t.is(await findAccessRefusal(aDeployment(), READ, changing({})), undefined);
});

test('the pod that admission returns must mount the path, and fit on the node', async (t) => {
  const refusalAfter = (change: object) => findAccessRefusal(aDeployment(), READ, changing(change));
  t.regex((await refusalAfter({ volumes: [{ name: 'data', emptyDir: {} }] }))!, /removes or restricts/);
  t.regex((await refusalAfter(podSpec({ subPath: 'team' })))!, /removes or restricts/);
  t.regex((await refusalAfter({ nodeSelector: { pool: 'teams' } }))!, /cannot run there/);
  const stopped = aDeployment({ ...podSpec(), nodeSelector: { 'stack.troupe.dev/stopped': 'true' } });
  t.is(await findAccessRefusal(stopped, READ, changing({})), undefined);
});

test('the permission to read a path, or a part of it, does not justify more', async (t) => {
  const reader = aDeployment(podSpec({ readOnly: true }));
  const onlyReads = async (pod: KubeObject) => (mountOf(pod).readOnly ? pod : 'must be read-only');
  t.is(await findAccessRefusal(reader, READ, onlyReads), undefined);
  t.is(await findAccessRefusal(reader, { ...READ, isWrite: true }, onlyReads), 'must be read-only');
  const onlyParts = async (pod: KubeObject) => (mountOf(pod).subPath ? pod : 'must have a subPath');
  t.is(await findAccessRefusal(aDeployment(podSpec({ subPath: 'team' })), READ, onlyParts), 'must have a subPath');
});

test('only a bound pod with a writable mount stands in for the check of a restore', (t) => {
  const bound = (mount?: object) => anObject('Pod', { ...podSpec(mount), nodeName: 'm1' });
  t.true(isAdmittedWriter(bound(), '/srv'));
  const mirror = { ...bound(), metadata: { ...bound().metadata, annotations: { 'kubernetes.io/config.mirror': 'a' } } };
  const ended = { ...bound(), status: { phase: 'Failed' } };
  for (const other of [bound({ readOnly: true }), anObject('Pod', podSpec()), mirror, ended, aDeployment()])
    t.false(isAdmittedWriter(other, '/srv'));
});
