import test from 'ava';
import { HealthChecks } from '../../../gateway/discovery/health.js';
import { HealthResults } from '../../../gateway/discovery/health-results.js';
import { Query } from '../../../gateway/query.js';
import { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import { kinds } from '../../../schemas/kind-registry.js';
import { startStage } from '../../harness/stage/stage.js';
import { GatewayCore } from '../../../gateway/gateway-server.js';
import { ADMIN } from '../../harness/stage/gateway-fakes.js';
import { aGateway, requesterOf, gatewayOptions } from '../../harness/stage/on-stage.js';

test('health endpoints report each check, excluded checks and unknown check names', async (t) => {
  let isAway = false;
  const bus = { name: 'bus', endpoints: ['readyz'] as const, failure: () => (isAway ? 'it is away' : undefined) };
  const results = new HealthResults(1_000);
  const checks = new HealthChecks([bus], results);
  const ask = async (query: string, name?: string) => {
    const { status, ...answer } = await checks.answer('readyz', name, new Query(query));
    return [status, Buffer.from((answer as { body: Uint8Array }).body).toString()];
  };
  t.deepEqual(await ask(''), [200, 'ok']);
  isAway = true;
  t.deepEqual(await ask(''), [500, '[+]ping ok\n[+]log ok\n[-]bus failed: reason withheld\nreadyz check failed\n']);
  t.deepEqual(await ask('verbose&exclude=bus&exclude=etcd'), [
    200,
    '[+]ping ok\n[+]log ok\n[+]bus excluded: ok\nwarn: some health checks cannot be excluded: no matches for "etcd"\nreadyz check passed\n',
  ]);
  t.deepEqual(await ask('', 'bus'), [500, 'internal server error: it is away\n']);
  t.is((await ask('', 'none'))[0], 404);
  const told = (await results.text()).split('\n');
  for (const line of [
    'kubernetes_healthcheck{name="bus",type="readyz"} 0',
    'kubernetes_healthchecks_total{name="bus",status="error",type="readyz"} 1',
    'kubernetes_healthchecks_total{name="bus",status="success",type="readyz"} 1',
    'process_start_time_seconds 1',
  ])
    t.true(told.includes(line), line);
});

test('a warning is shown in the verbose output, and does not fail the check', async (t) => {
  const store = { name: 'store', endpoints: ['readyz'] as const, failure: () => undefined, warnings: () => ['full'] };
  const checks = new HealthChecks([store], new HealthResults(1_000));
  const { status, ...answer } = await checks.answer('readyz', undefined, new Query('verbose'));
  t.is(status, 200);
  t.regex(Buffer.from((answer as { body: Uint8Array }).body).toString(), /\nwarn: full\nreadyz check passed\n$/);
});

test('health checks have the same paths and names as in Kubernetes', async (t) => {
  const { controlPlane } = await startStage();
  const core = new GatewayCore(gatewayOptions(controlPlane));
  const ask = async (target: string) => {
    const answer = await core.server.handle({ method: 'GET', target, headers: {}, identity: ADMIN } as never);
    return [answer.status, Buffer.from((answer as { body: Uint8Array }).body).toString()] as const;
  };
  for (const path of ['/livez/ping', '/healthz/log', '/readyz/shutdown'])
    t.deepEqual(await ask(path), [200, 'ok'], path);
  t.is((await ask('/healthz/poststarthook/none'))[0], 404);
  t.deepEqual(await ask('/readyz?verbose'), [200, '[+]ping ok\n[+]log ok\n[+]shutdown ok\nreadyz check passed\n']);
  t.regex((await ask('/metrics/slis'))[1], /^kubernetes_healthcheck\{name="shutdown",type="readyz"\} 1$/m);
  core.beginShutdown();
  t.is((await ask('/readyz'))[0], 500);
  t.deepEqual(await ask('/livez'), [200, 'ok']);
});

test('every response for a deprecated type has a deprecation warning, along with other warnings', async (t) => {
  const { controlPlane } = await startStage();
  const deprecation = 'v1 ConfigMap is deprecated in v1.99+';
  const changed = kinds.map((kind) => (kind.type === 'configmaps' ? { ...kind, deprecation } : kind));
  const ask = aGateway(controlPlane, { catalog: new KindCatalog(changed) });
  const path = '/api/v1/namespaces/default/configmaps';
  t.deepEqual((await ask('GET', path)).headers['warning'], [`299 - "${deprecation}"`]);
  const created = await ask('POST', path, { metadata: { name: 'a' }, colour: 'red' });
  t.deepEqual(created.headers['warning'], [`299 - "${deprecation}"`, '299 - "unknown field \\"colour\\""']);
});

test('OIDC discovery serves the issuer and its keys', async (t) => {
  const { controlPlane } = await startStage();
  const keys = [{ kty: 'EC', alg: 'ES256' }];
  const ask = aGateway(controlPlane, { tokens: { issuer: 'https://us', keys } as never });
  const { status, body } = await ask('GET', '/.well-known/openid-configuration');
  t.is(status, 200);
  t.like(body, { issuer: 'https://us', id_token_signing_alg_values_supported: ['ES256'] });
  t.regex((body as { jwks_uri: string }).jwks_uri, /^https:\/\/[^/]+\/openid\/v1\/jwks$/);
  t.deepEqual((await ask('GET', '/openid/v1/jwks')).body, { keys });
  t.is((await aGateway(controlPlane)('GET', '/openid/v1/jwks')).status, 404);
});

test('jwks_uri uses the host from the request, unless that host cannot be dialed', async (t) => {
  const { controlPlane } = await startStage();
  const ask = aGateway(controlPlane, { tokens: { issuer: 'https://us', keys: [] } as never });
  const keysFor = async (headers: Record<string, string>) =>
    ((await ask('GET', '/.well-known/openid-configuration', undefined, headers)).body as { jwks_uri: string }).jwks_uri;
  t.is(await keysFor({ host: 'kubernetes.default.svc' }), 'https://kubernetes.default.svc/openid/v1/jwks');
  t.is(await keysFor({ ':authority': '[2001:db8::1]:6443' }), 'https://[2001:db8::1]:6443/openid/v1/jwks');
  for (const host of ['0.0.0.0:6443', '[::]:6443', '', 'a.example/path', 'user@a.example'])
    t.is(await keysFor({ host }), 'https://localhost:6443/openid/v1/jwks', host);
});

test('an unknown path returns a plain 404 page, and an unknown resource in a known group a Status', async (t) => {
  const { controlPlane } = await startStage();
  const core = new GatewayCore(gatewayOptions(controlPlane));
  for (const target of ['/apis/stable.example.com/v1/namespaces/default/crontabs', '/nothing']) {
    const answer = await core.server.handle({ method: 'GET', target, headers: {}, identity: ADMIN } as never);
    t.is(answer.status, 404);
    t.is(Buffer.from((answer as { body: Uint8Array }).body).toString(), '404 page not found\n', target);
  }
  const { status, body } = await requesterOf(core)('GET', '/apis/apps/v1/nothings');
  t.deepEqual([status, body.kind, body.message], [404, 'Status', 'the server could not find the requested resource']);
});

test('discovery is pretty-printed for curl', async (t) => {
  const { controlPlane } = await startStage();
  const core = new GatewayCore(gatewayOptions(controlPlane));
  const linesOf = async (target: string, agent: string) => {
    const headers = { 'user-agent': agent };
    const answer = await core.server.handle({ method: 'GET', target, headers, identity: ADMIN } as never);
    return Buffer.from((answer as { body: Uint8Array }).body)
      .toString()
      .split('\n').length;
  };
  for (const target of ['/version', '/api', '/apis/apps/v1']) {
    t.true((await linesOf(target, 'curl/8.5')) > 10, target);
    t.is(await linesOf(target, 'kubectl/v1.37'), 2, target);
  }
});

test('the Table for a Scale shows desired and available replicas', async (t) => {
  const { controlPlane } = await startStage();
  const ask = aGateway(controlPlane);
  const path = '/apis/apps/v1/namespaces/default/deployments';
  const template = { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'c', image: 'i' }] } };
  const spec = { replicas: 3, selector: { matchLabels: { a: 'b' } }, template };
  const made = await ask('POST', path, { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec });
  t.is(made.status, 201);
  const { body } = await ask('GET', `${path}/web/scale`, undefined, {
    accept: 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json',
  });
  t.deepEqual(
    body.columnDefinitions.map(({ name }: { name: string }) => name),
    ['Name', 'Desired', 'Available', 'Age'],
  );
  t.deepEqual(body.rows[0].cells.slice(0, 3), ['web', 3, 0]);
});
