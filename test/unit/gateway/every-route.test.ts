/**
 * Every API route is denied to a user without permissions. test/integration/access/every-route.test.ts checks the same routes
 * on real processes.
 */
import { PassThrough } from 'node:stream';
import test from 'ava';
import { RbacAuthorizer } from '../../../gateway/access/rbac/rbac-authorizer.js';
import { authenticated } from '../../../gateway/access/user.js';
import type { ApiRequest, RequestHandler } from '../../../gateway/api-request.js';
import { NodeServer } from '../../../gateway/nodes/node-server.js';
import { errorResponse } from '../../../gateway/respond.js';
import { LiveViews } from '../../../runtime/views/live-views.js';
import { defaultRoles } from '../../../schemas/kinds/access/default-roles.js';
import { bootstrapObjects } from '../../../schemas/kinds/core/bootstrap-objects.js';
import { ApiStage } from '../../harness/stage/api-stage.js';
import {
  everyRoute,
  METHODS,
  findPathLiterals,
  type RouteProbe,
  findWrongResponses,
} from '../../harness/cluster/every-route.js';

const jane = authenticated({ name: 'jane', groups: [] });

async function startClosed(t: Parameters<typeof ApiStage.start>[0]) {
  const roles = new RbacAuthorizer();
  const api = await ApiStage.start(t, { authorizer: roles });
  const { container, controlPlane } = api.stage;
  const founding = { caCertificatePem: '', apiHost: 'localhost', apiPort: 6443, serviceAddress: '10.96.0.1' };
  await controlPlane.ensure([...bootstrapObjects(founding), ...defaultRoles()]);
  await roles.follow(container.resolve(LiveViews));
  return api;
}

function asking(server: RequestHandler, identity: ApiRequest['identity']): RouteProbe {
  return async ({ method, path: target, isUpgrade }) => {
    const body = method === 'GET' ? undefined : Buffer.from('{}');
    const request = { method, target, headers: { 'content-type': 'application/json' }, body, identity };
    const opened = () => ({ status: 101, body: Buffer.alloc(0) });
    const answer = await (isUpgrade
      ? server.upgrade(request, new PassThrough(), Buffer.alloc(0)).then(opened, errorResponse)
      : server.handle(request));
    return {
      status: answer.status,
      text: Buffer.concat(['body' in answer ? answer.body : []].flat() as Uint8Array[]).toString(),
    };
  };
}

test('anonymous clients and users without roles get only what the default roles grant to everyone', async (t) => {
  const api = await startClosed(t);
  const routes = await everyRoute((path) => api.ok('GET', path));
  t.true(routes.length > 2_000);
  t.deepEqual(await findWrongResponses(routes, 'jane', asking(api.core.server, jane)), []);
  t.deepEqual(await findWrongResponses(routes, undefined, asking(api.core.server, undefined)), []);
});

test('anonymous clients cannot probe with HEAD, or read single checks', async (t) => {
  const api = await startClosed(t);
  const ask = asking(api.core.server, undefined);
  const tried = ['HEAD /readyz', 'GET /livez/ping', 'POST /readyz', 'GET /metrics'].map((title) => title.split(' '));
  const statuses = () =>
    Promise.all(
      tried.map(async ([method, path]) => (await ask({ method: method!, path: path!, isFor: 'anybody' })).status),
    );
  t.deepEqual(await statuses(), [403, 403, 401, 401]);
});

test('the route check detects a route that is served without authorization', async (t) => {
  const api = await startClosed(t);
  const routes = await everyRoute((path) => api.ok('GET', path));
  const closed = asking(api.core.server, jane);
  const forgotten = ['/metrics/slis', '/api/v1/namespaces/default/pods/one/placement'];
  const ask: RouteProbe = async (route) =>
    route.method === 'GET' && !route.isUpgrade && forgotten.includes(route.path)
      ? { status: 200, text: 'ok' }
      : closed(route);
  t.deepEqual(await findWrongResponses(routes, 'jane', ask), forgotten.map((path) => `GET ${path}: 200 ok`).sort());
});

test('the kubelet port serves nothing to anonymous clients or users without permissions', async (t) => {
  const { server, authenticator } = (await startClosed(t)).core;
  const proxy = { pass: () => t.fail('the request was proxied'), upgrade: () => t.fail('the request was proxied') };
  const node = new NodeServer('one', { ...server.deps, proxy }, authenticator);
  const below = ['exec', 'attach', 'portForward', 'containerLogs'].map((name) => `/${name}/default/web/main`);
  const paths = [...findPathLiterals('node-agent/kubelet-api', 'gateway/nodes'), ...below];
  t.true(paths.includes('/stats/summary'));
  const isFor = 'those with rights';
  const routes = paths.flatMap((path) => METHODS.map((method) => ({ method, path, isFor }) as const));
  const all = [...routes, ...routes.map((route) => ({ ...route, isUpgrade: true as const }))];
  t.deepEqual(await findWrongResponses(all, 'jane', asking(node, jane)), []);
  t.deepEqual(await findWrongResponses(all, undefined, asking(node, undefined)), []);
});
