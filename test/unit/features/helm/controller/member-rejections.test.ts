import test from 'ava';
import { PlacementReports } from '../../../../../features/federation/controller/status/placement-reports.js';
import { MemberRejections } from '../../../../../features/helm/controller/member-rejections.js';

/** The release `app` owns only `ConfigMap/z`, which sorts last. */
async function findAmong(reasons: Record<string, string>, isActive = true) {
  const reports = new PlacementReports();
  for (const [name, reason] of Object.entries(reasons)) {
    const report = {
      object: `ConfigMap/${name}`,
      placements: ['p'],
      overruled: [],
      pending: { reason, message: 'no' },
    };
    reports.replace(name, new Map([['shop', report as never]]));
  }
  const placement = { metadata: { name: 'p', namespace: 'shop' }, spec: {} };
  const status = reports.statusOf(
    placement as never,
    [{ name: 'eu', labels: {}, isActive }] as never,
    '2027-01-01T00:00:00Z',
  );
  const views = { of: async ({ project }: any) => ({ by: () => [project({ ...placement, status }) ?? []].flat() }) };
  const kinds = { byType: () => ({}), stored: [{ kind: 'ConfigMap', type: 'configmaps', namespaced: true }] };
  const read = async (_type: string, key: string) => ({
    object: { metadata: { annotations: { 'meta.helm.sh/release-name': key === 'shop/z' ? 'app' : 'other' } } },
  });
  const rejections = new MemberRejections({ views, watch() {} } as never, kinds as never, () => []);
  return rejections.find({ name: 'app', namespace: 'shop' }, { read } as never);
}

const others = (count: number, reason: string) =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`a${index}`, reason]));

test("a release's rejection is found behind many other pending objects", async (t) => {
  const found = await findAmong({ ...others(30, 'ClustersUnreachable'), z: 'ApplyFailed' });
  t.deepEqual(found, { ready: 'False', message: 'ConfigMap/z: no' });
});

test('a release is in doubt only if the list of rejections is cut off', async (t) => {
  t.is(await findAmong(others(20, 'ApplyFailed')), undefined);
  t.regex((await findAmong({ ...others(20, 'ApplyFailed'), z: 'ApplyFailed' }))?.message ?? '', /may include these/);
});

test('a pending object puts a release in doubt only if no member is reachable', async (t) => {
  t.is(await findAmong({ z: 'ClustersUnreachable' }), undefined);
  t.like(await findAmong({ z: 'ClustersUnreachable' }, false), { ready: 'Unknown' });
});

test('a release is in doubt before its objects are listed, if no member is reachable', async (t) => {
  t.is(await findAmong({}), undefined);
  t.deepEqual(await findAmong({}, false), { ready: 'Unknown', message: 'No member is reachable.' });
});
