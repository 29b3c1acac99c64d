import test from 'ava';
import { explainWaitFailure } from '../../../../../features/helm/controller/explain-wait-failure.js';
import { HelmError } from '../../../../../features/helm/helm-runner.js';

const timeout = new HelmError('InstallFailed', 'resource StatefulSet/shop/db not ready. status: Unknown, message: ');

function explain(code: number, message?: string): Promise<unknown> {
  const chart = { metadata: { namespace: 'ops' }, spec: { serviceAccountName: 'installer' } };
  return explainWaitFailure(timeout, { request: async () => ({ code, body: { message } as never }) }, chart as never);
}

test("a member's denial is reported with the binding that ends it", async (t) => {
  const { reason, message } = (await explain(403, 'member eu: pods is forbidden')) as HelmError;
  t.is(reason, 'InstallFailed');
  t.regex(message, /member eu .* -n shop create rolebinding .* --user federation:system:serviceaccount:ops:installer`/);
});

test("Helm's error stays as it is unless a member denies the list", async (t) => {
  t.is(await explain(200), timeout);
  t.is(await explain(403, 'pods is forbidden'), timeout);
});

test('a workload that is not placed is reported with the cause', async (t) => {
  const conditions = [{ type: 'Propagated', status: 'False', reason: 'ApplyFailed', message: 'rejected by eu: no' }];
  async function request({ path }: { path: string }): Promise<{ code: number; body: never }> {
    if (path !== '/apis/apps/v1/namespaces/shop/statefulsets/db') throw new Error('unavailable');
    return { code: 200, body: { status: { conditions } } as never };
  }
  const { message } = (await explainWaitFailure(timeout, { request }, {} as never)) as HelmError;
  t.is(message, `StatefulSet/db: rejected by eu: no. ${timeout.message}`);
});
