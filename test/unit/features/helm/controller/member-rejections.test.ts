import test from 'ava';
import { MemberRejections, type Rejection } from '../../../../../features/helm/controller/member-rejections.js';
import type { ViewSpec } from '../../../../../runtime/views/view.js';
import type { PlacementStatus } from '../../../../../schemas/federation/placement.js';
import { recordDataOf } from '../../../../harness/fixtures/helm-charts.js';

function findIn(
  statuses: readonly (PlacementStatus | undefined)[] | Error,
  federated = 'true',
  { home = 'shop', manifest = '' } = {},
): Promise<Rejection | undefined> {
  const metadata = { name: 'p', namespace: 'shop', generation: 2 };
  async function of(spec: ViewSpec<unknown>): Promise<object> {
    if (statuses instanceof Error) throw statuses;
    return { by: () => statuses.map((status) => spec.project({ metadata, status } as never, 'shop/p')) };
  }
  async function read(type: string, key: string): Promise<object> {
    if (type === 'namespaces')
      return { object: { metadata: { labels: { 'troupe.dev/federated': key === 'shop' ? federated : '' } } } };
    return { object: { metadata: { namespace: home, name: 'v1', uid: 'current' }, data: recordDataOf({ manifest }) } };
  }
  const context = { views: { of }, watch() {} };
  const rejections = new MemberRejections(context as never, { byType: () => ({}) } as never);
  return rejections.find('ops/app', home, { secretName: 'v1' }, { read } as never);
}

const reporting = (reason?: string, recordUid = 'current'): PlacementStatus => ({
  observedGeneration: 2,
  releases: [{ name: 'app', recordUid, ...(reason && { pending: { object: 'ConfigMap/z', reason, message: 'no' } }) }],
});

test('a release is accepted if all Placements report that, or if its namespace is not federated', async (t) => {
  t.is(await findIn([reporting(), reporting()]), undefined);
  t.is(await findIn(new Error('unavailable'), ''), undefined);
});

test("a rejection outweighs another Placement's missing answer", async (t) => {
  t.deepEqual(await findIn([undefined, reporting('ApplyFailed')]), { ready: 'False', message: 'ConfigMap/z: no' });
});

for (const [title, status] of Object.entries({
  'has no status': undefined,
  'has the status of an earlier version of Troupe': { observedGeneration: 2 },
  'reports on its earlier spec': { ...reporting(), observedGeneration: 1 },
  'reports on an earlier revision': reporting(undefined, 'earlier'),
  'waits for a member': reporting('Progressing'),
  'has no reachable member': reporting('ClustersUnreachable'),
}))
  test(`a release is Unknown if one of its Placements ${title}`, async (t) => {
    t.like(await findIn([reporting(), status]), { ready: 'Unknown' });
  });

test('the Placements of another namespace count if the release has an object there', async (t) => {
  const manifest = '{apiVersion: v1, kind: ConfigMap, metadata: {name: z, namespace: shop}}';
  t.is(await findIn([reporting('ApplyFailed')], 'true', { home: 'ops' }), undefined);
  t.like(await findIn([undefined], 'sites', { home: 'ops', manifest }), { ready: 'Unknown' });
  t.deepEqual(await findIn([reporting('ApplyFailed')], 'true', { home: 'ops', manifest }), {
    ready: 'False',
    message: 'In the namespace shop: ConfigMap/z: no',
  });
});

test('a release is Unknown if its objects cannot be listed', async (t) => {
  t.like(await findIn([reporting()], 'true', { home: 'ops', manifest: '{' }), { ready: 'Unknown' });
});

test('a release has failed if its rollout has stopped before all members got it', async (t) => {
  for (const reason of ['RolloutHalted', 'RolloutFailed'])
    t.like(await findIn([reporting(reason)]), { ready: 'False' });
});

test('a release is Unknown without a Placement', async (t) => {
  for (const federated of ['true', 'sites']) t.like(await findIn([], federated), { ready: 'Unknown' });
});

test('a release is Unknown after a failed lookup, which is repeated', async (t) => {
  t.like(await findIn(new Error('unavailable')), { ready: 'Unknown', retryMs: 5_000 });
});
