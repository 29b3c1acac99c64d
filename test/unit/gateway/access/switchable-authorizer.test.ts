import test from 'ava';
import type { AccessAttributes } from '../../../../gateway/access/authorizer.js';
import { SwitchableAuthorizer } from '../../../../gateway/access/switchable-authorizer.js';
import { SwitchGuard } from '../../../../gateway/access/rbac/switch-guard.js';
import { DenialReport } from '../../../../runtime/writes/denial-report.js';
import { LiveViews } from '../../../../runtime/views/live-views.js';
import { ENFORCED } from '../../../../schemas/kinds/core/enforcement.js';
import type { AccessReport } from '../../../../schemas/messages/access-report.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { RbacStage } from '../../../harness/stage/rbac-stage.js';
import { FakeCache } from '../../../harness/stage/gateway-fakes.js';
import { pinnedCaches } from '../../../harness/stage/pinned-caches.js';

const jane = { name: 'jane', groups: ['system:authenticated'] };
const anonymous = { name: 'system:anonymous', groups: ['system:unauthenticated'] };

const kubeSystem = (isOn: boolean) => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name: 'kube-system', uid: 'u', ...(isOn ? { annotations: { [ENFORCED.annotation]: 'true' } } : {}) },
});

const listing = (user: AccessAttributes['user'], resource: string): AccessAttributes => {
  const place = { subresource: undefined, namespace: 'shop', name: undefined };
  return { user, verb: 'list', group: '', version: 'v1', resource, ...place };
};

async function stage(isOn: boolean) {
  const { authorizer: roles } = await RbacStage.with(
    {
      kind: 'Role',
      metadata: { name: 'r', namespace: 'shop' },
      rules: [{ verbs: ['list'], apiGroups: [''], resources: ['pods'] }],
    },
    {
      kind: 'RoleBinding',
      metadata: { name: 'b', namespace: 'shop' },
      roleRef: { kind: 'Role', name: 'r' },
      subjects: [{ kind: 'User', name: 'jane' }],
    },
  );
  const cache = new FakeCache();
  cache.put(kubeSystem(isOn) as never);
  const clock = new ManualClock();
  const published: AccessReport[] = [];
  const book = new DenialReport(clock, async (report) => void published.push(report));
  const rights = new SwitchableAuthorizer(roles);
  const of = async () => cache;
  await rights.follow(new LiveViews(pinnedCaches({ of, loaded: () => cache })), book);
  return { rights, roles, cache, book };
}

test('with RBAC enforced, only roles decide and no denials are reported', async (t) => {
  const { rights, book } = await stage(true);
  t.true((await rights.authorize(listing(jane, 'pods'))).allowed);
  t.false((await rights.authorize(listing(jane, 'secrets'))).allowed);
  t.deepEqual(book.report.refusals, []);
});

test('a cluster from an older version keeps allowing requests, and counts those RBAC would deny', async (t) => {
  const { rights, book, cache } = await stage(false);
  for (const resource of ['pods', 'secrets', 'secrets'])
    t.true((await rights.authorize(listing(jane, resource))).allowed);
  t.true((await rights.authorize({ ...listing(jane, 'nodes'), isQuestion: true })).allowed);
  t.false((await rights.authorize(listing(anonymous, 'pods'))).allowed);
  const rows = book.report.refusals.map(({ who, what, why, count }) => [who, what, why, count]);
  t.deepEqual(rows, [['jane', 'list secrets in shop', 'no role allows it', 2]]);
  cache.put(kubeSystem(true) as never);
  t.false((await rights.authorize(listing(jane, 'secrets'))).allowed, 'enforcement applies from the next request');
});

test('only a cluster admin can disable enforcement', async (t) => {
  const { roles } = await stage(true);
  const guard = new SwitchGuard(roles);
  const change = (groups: string[], isOn: boolean, key = 'kube-system') => {
    const originator = { username: 'jane', groups, class: 'user' };
    return () => guard.check({ key, object: kubeSystem(isOn), oldObject: kubeSystem(true), originator } as never);
  };
  t.throws(change([], false), { message: /must have cluster-admin privileges to disable the enforcement/ });
  t.notThrows(change([], true));
  t.notThrows(change([], false, 'shop'));
  t.notThrows(change(['system:masters'], false));
});
