import test from 'ava';
import { revisionTimeOf } from '../../../../../schemas/workloads/revision-time.js';
import { revisionData, templateOf } from '../../../../../actors/controllers/workloads/revision-data.js';
import {
  daemonSetHistory,
  historyOf,
  type KnownRevisions,
  statefulSetHistory,
} from '../../../../../actors/controllers/workloads/revision-history.js';
import { daemonSet } from '../../../../../schemas/kinds/apps/daemon-set.js';
import { encodeCanonical } from '../../../../../schemas/meta/canonical.js';
import type { ControllerRevision, KubeObject } from '../../../../../schemas/meta/object.js';
import { normalizeObject } from '../../../../../schemas/openapi/structural.js';

/** Returns a DaemonSet in its stored form, normalized and defaulted. */
function aDaemonSet(image: string, more: object = {}, template: any = {}): any {
  const metadata = { labels: { app: 'web' }, ...template.metadata };
  const spec = { containers: [{ name: 'c', image }], ...template.spec };
  const object = {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { name: 'web', namespace: 'default', uid: 'u', annotations: { 'kubernetes.io/change-cause': 'me' } },
    spec: { selector: { matchLabels: { app: 'web' } }, template: { metadata, spec }, ...more },
  };
  const stored = structuredClone(normalizeObject(object, daemonSet.schema, 'Ignore').object) as KubeObject;
  daemonSet.applyDefaults(stored);
  return stored;
}

/**
 * Go's `json.Marshal` output of `{"spec":{"template":…}}` for the same DaemonSet, as the Kubernetes controller and
 * conformance tests produce it.
 */
const MADE_BY_GO = [
  String.raw`{"spec":{"template":{"$patch":"replace","metadata":{"annotations":{"z":"\u003ca\u003e \u0026 b\u2028"},"labels":{"app":"web"}},`,
  String.raw`"spec":{"containers":[{"command":["sh","-c","a \u0026\u0026 b \u003e c"],"env":[{"name":"CPU","valueFrom":{"resourceFieldRef":{"divisor":"0",`,
  String.raw`"resource":"limits.cpu"}}}],"image":"httpd:2","imagePullPolicy":"IfNotPresent","livenessProbe":{"failureThreshold":3,`,
  String.raw`"httpGet":{"httpHeaders":[{"name":"H","value":""}],"path":"/","port":80,"scheme":"HTTP"},"periodSeconds":10,"successThreshold":1,`,
  String.raw`"timeoutSeconds":1},"name":"c","resources":{"requests":{"cpu":"500m"}},"terminationMessagePath":"/dev/termination-log",`,
  String.raw`"terminationMessagePolicy":"File","volumeMounts":[{"mountPath":"/e","name":"e"}]}],"dnsPolicy":"ClusterFirst","restartPolicy":"Always",`,
  String.raw`"schedulerName":"default-scheduler","securityContext":{"runAsUser":0,"sysctls":[{"name":"net.core.somaxconn","value":""}]},`,
  String.raw`"terminationGracePeriodSeconds":30,"volumes":[{"ephemeral":{"volumeClaimTemplate":{"metadata":{},`,
  String.raw`"spec":{"resources":{"requests":{"storage":"1Gi"}},"volumeMode":"Filesystem"}}},"name":"e"},{"iscsi":{"iqn":"iqn.x",`,
  String.raw`"iscsiInterface":"default","lun":0,"targetPortal":"a"},"name":"s"}]}}}}`,
].join('');

const everything = {
  metadata: { labels: { app: 'web' }, annotations: { z: '<a> & b\u2028' } },
  spec: {
    securityContext: { sysctls: [{ name: 'net.core.somaxconn' }], runAsUser: 0 },
    containers: [
      {
        name: 'c',
        image: 'httpd:2',
        command: ['sh', '-c', 'a && b > c'],
        env: [{ name: 'CPU', valueFrom: { resourceFieldRef: { resource: 'limits.cpu' } } }],
        resources: { requests: { cpu: '0.5' } },
        livenessProbe: { httpGet: { port: 80, httpHeaders: [{ name: 'H' }] } },
        volumeMounts: [{ name: 'e', mountPath: '/e', readOnly: false }],
      },
    ],
    volumes: [
      { name: 'e', ephemeral: { volumeClaimTemplate: { spec: { resources: { requests: { storage: '1Gi' } } } } } },
      { name: 's', iscsi: { targetPortal: 'a', iqn: 'iqn.x' } },
    ],
  },
};

test('the data of a revision matches the Go encoding of its template byte for byte', (t) => {
  const { template } = aDaemonSet('httpd:2', {}, everything).spec;
  const metadata = { name: 'web-1', namespace: 'default' };
  const revision = {
    apiVersion: 'apps/v1',
    kind: 'ControllerRevision',
    metadata,
    data: revisionData(template),
    revision: 1,
  };
  const stored = encodeCanonical(revision as unknown as KubeObject).toString();
  t.is(stored.slice(stored.indexOf('"data":') + 7, stored.indexOf(',"revision":1}')), MADE_BY_GO);
  t.deepEqual(JSON.parse(stored).data, revision.data);
});

/** Applies the planned writes and removals. */
function written(known: readonly ControllerRevision[], history: ReturnType<typeof historyOf>): ControllerRevision[] {
  const all = new Map(known.map((one) => [one.metadata.name, one]));
  for (const write of [...history.writes, ...history.removals]) {
    if ('remove' in write) all.delete(write.remove.metadata.name);
    else {
      const object = ('create' in write ? write.create : 'replace' in write && write.replace) as ControllerRevision;
      all.set(object.metadata.name, object);
    }
  }
  return [...all.values()];
}

const knownOf = (owned: readonly ControllerRevision[], more: Partial<KnownRevisions> = {}): KnownRevisions => ({
  owned,
  isTaken: (name) => owned.some(({ metadata }) => metadata.name === name),
  isLive: () => false,
  ...more,
});

function afterRollouts(images: readonly string[], more: object = {}, known?: Partial<KnownRevisions>) {
  let revisions: ControllerRevision[] = [];
  for (const image of images)
    revisions = written(revisions, historyOf(aDaemonSet(image, more), knownOf(revisions, known), daemonSetHistory));
  const shown = revisions.map((one) => [templateOf(one).spec?.containers[0]?.image, one.revision]);
  return { revisions, shown: Object.fromEntries(shown) };
}

test('each template gets a higher revision number, and a rollback renumbers the existing revision', (t) => {
  const { revisions } = afterRollouts(['a']);
  t.like(revisions[0]!.metadata, { annotations: { 'kubernetes.io/change-cause': 'me' } });
  const { labels, ownerReferences, name } = revisions[0]!.metadata;
  t.deepEqual(labels, { app: 'web', 'controller-revision-hash': name.slice('web-'.length) });
  t.is(ownerReferences![0]!.uid, 'u');
  t.deepEqual(afterRollouts(['a', 'a', 'b']).shown, { a: 1, b: 2 });
  t.deepEqual(afterRollouts(['a', 'b', 'a']).shown, { a: 3, b: 2 });
});

test('a rollback dates the revision that it reuses', (t) => {
  const { revisions } = afterRollouts(['a', 'b']);
  const known = { ...knownOf(revisions), nowMs: Date.parse('2026-06-01T00:00:00Z') };
  const after = written(revisions, historyOf(aDaemonSet('a'), known, daemonSetHistory));
  t.is(revisionTimeOf(after.find(({ revision }) => revision === 3)!.metadata, 3), '2026-06-01T00:00:00Z');
});

test('a restarted controller reuses the revision that it had created', (t) => {
  const { revisions } = afterRollouts(['a', 'b']);
  const { writes, current } = historyOf(aDaemonSet('b'), knownOf(revisions), daemonSetHistory);
  t.deepEqual(writes, []);
  t.is(current, revisions[1]!.metadata.name);
});

test('a default introduced after the revision was stored creates no new revision', (t) => {
  const [revision] = afterRollouts(['a']).revisions;
  const { dnsPolicy: _, ...spec } = templateOf(revision!).spec!;
  const older = { ...revision!, data: revisionData({ ...templateOf(revision!), spec }) };
  t.deepEqual(historyOf(aDaemonSet('a'), knownOf([older]), daemonSetHistory).writes, []);
});

test('a name collision increments collisionCount, and another name is used', (t) => {
  const free = historyOf(aDaemonSet('a'), knownOf([]), daemonSetHistory);
  const isTaken = (name: string) => name === free.current;
  const other = historyOf(aDaemonSet('a'), knownOf([], { isTaken }), daemonSetHistory);
  t.not(other.current, free.current);
  t.deepEqual([free.collisionCount, other.collisionCount], [undefined, 1]);
});

test('the oldest revisions over revisionHistoryLimit are deleted, except those that pods use', (t) => {
  const images = ['a', 'b', 'c', 'd', 'e'];
  t.deepEqual(afterRollouts(images, { revisionHistoryLimit: 2 }).shown, { c: 3, d: 4, e: 5 });
  t.deepEqual(afterRollouts(images, { revisionHistoryLimit: 0 }).shown, { e: 5 });
  t.deepEqual(afterRollouts(images, { revisionHistoryLimit: -1 }).shown, { a: 1, b: 2, c: 3, d: 4, e: 5 });
  const isLive = (one: ControllerRevision) => one.revision === 1;
  const { revisions } = afterRollouts(images);
  const removed = (rules: typeof daemonSetHistory) =>
    historyOf(aDaemonSet('e', { revisionHistoryLimit: 2 }), knownOf(revisions, { isLive }), rules).removals.length;
  t.deepEqual([removed(daemonSetHistory), removed(statefulSetHistory)], [2, 1]);
});
