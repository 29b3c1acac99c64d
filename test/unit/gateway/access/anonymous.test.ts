import test from 'ava';
import { RbacAuthorizer } from '../../../../gateway/access/rbac/rbac-authorizer.js';
import { Fairness } from '../../../../gateway/fairness/fairness.js';
import { GatewayCore } from '../../../../gateway/gateway-server.js';
import type { AnonymousRules } from '../../../../schemas/access/read-authentication.js';
import { defaultRoles } from '../../../../schemas/kinds/access/default-roles.js';
import { startStage } from '../../../harness/stage/stage.js';
import { RbacStage } from '../../../harness/stage/rbac-stage.js';
import { ADMIN } from '../../../harness/stage/gateway-fakes.js';
import { gatewayOptions } from '../../../harness/stage/on-stage.js';

/** The status codes of anonymous requests. */
async function codes(t: { teardown(end: () => void): void }, anonymous?: AnonymousRules) {
  const { controlPlane } = await startStage();
  t.teardown(() => controlPlane.stop());
  const { authorizer }: { authorizer: RbacAuthorizer } = await RbacStage.with(...(defaultRoles() as never[]));
  const { server } = new GatewayCore({ ...gatewayOptions(controlPlane), authorizer, anonymous });
  const targets = ['/version', '/livez', '/api', '/api/v1/namespaces/default/pods'];
  const answers = targets.map((target) =>
    server.handle({ method: 'GET', target, headers: {}, body: undefined, identity: undefined }),
  );
  return (await Promise.all(answers)).map(({ status }) => status);
}

test('anonymous clients can read health and version, and RBAC applies where anonymous auth is enabled', async (t) => {
  t.deepEqual(await codes(t), [200, 200, 401, 401]);
  t.deepEqual(await codes(t, { isEnabled: false }), [401, 401, 401, 401]);
  t.deepEqual(await codes(t, { isEnabled: true }), [200, 200, 403, 403]);
  t.deepEqual(await codes(t, { isEnabled: true, paths: ['/livez', '/api'] }), [401, 200, 403, 401]);
});

test('an impersonation is authorized and classified on a public path too', async (t) => {
  const { controlPlane } = await startStage();
  t.teardown(() => controlPlane.stop());
  const { authorizer } = await RbacStage.with(...(defaultRoles() as never[]));
  const options = gatewayOptions(controlPlane);
  const { server } = new GatewayCore({ ...options, authorizer, fairness: new Fairness(options) });
  const request = { method: 'GET', target: '/version', headers: { 'impersonate-user': 'jane' }, body: undefined };
  const { status, flowHeaders } = await server.handle({ ...request, identity: ADMIN });
  t.is(status, 200);
  t.truthy(flowHeaders);
  t.is((await server.handle({ ...request, identity: undefined })).status, 403);
});
