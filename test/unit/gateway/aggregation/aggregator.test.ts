import test from 'ava';
import type { AggregationDependencies } from '../../../../gateway/aggregation/aggregator.js';
import type { ProxyCall } from '../../../../gateway/proxy-port.js';
import { jsonResponse } from '../../../../gateway/respond.js';
import { type ApiService, parseRemoteApi } from '../../../../runtime/aggregation/remote-api.js';
import { StatusError } from '../../../../schemas/errors.js';
import { startStage } from '../../../harness/stage/stage.js';
import { aGateway } from '../../../harness/stage/on-stage.js';

const VERSION = 'wardle.example.com/v1';
const path = `/apis/${VERSION}/namespaces/n/flunders`;

/** A gateway with one aggregated API, whose server responds with `answers`, keyed by path. */
async function aside({ isAvailable = true, answers = {} as Record<string, object>, refusal = undefined as unknown }) {
  const spec = { group: 'wardle.example.com', version: 'v1', groupPriorityMinimum: 2_000, versionPriority: 10 };
  const status = { conditions: [{ type: 'Available', status: isAvailable ? 'True' : 'False' }] };
  const service = { namespace: 'n', name: 's' };
  const api = parseRemoteApi({ spec: { ...spec, service }, status } as unknown as ApiService)!;
  const passed: ProxyCall[] = [];
  const parts = {
    apis: { size: 1, all: [api], of: (name: string) => (name === VERSION ? api : undefined), onChange: () => {} },
    servers: {
      resolve: async () => ({ to: { address: '10.0.0.1', port: 443 }, tls: { servername: 's.n.svc' } }),
      request: async (_: unknown, asked: string) => {
        const answer = answers[asked];
        return { status: answer ? 200 : 404, body: Buffer.from(JSON.stringify(answer ?? {})) };
      },
    },
    proxy: {
      pass: async (call: ProxyCall) => {
        passed.push(call);
        if (refusal) throw refusal;
        return jsonResponse(200, {});
      },
    },
  } as unknown as AggregationDependencies;
  const { controlPlane } = await startStage();
  return { passed, ask: aGateway(controlPlane, { aggregation: parts }) };
}

test('requests for an aggregated API are proxied unchanged, with the identity of the caller', async (t) => {
  const { passed, ask } = await aside({});
  t.is((await ask('GET', `${path}?watch=true`)).status, 200);
  t.is((await ask('GET', '/api/v1/namespaces/n/pods')).status, 200);
  t.deepEqual(
    passed.map((call) => [call.path, call.identityHeaders?.['x-remote-user'], call.target.host]),
    [[`${path}?watch=true`, 'admin', 's.n.svc:443']],
  );
});

test('an unavailable or unreachable aggregated server results in a plain-text 503', async (t) => {
  const { passed, ask } = await aside({ isAvailable: false });
  const { status, headers, body } = await ask('GET', path);
  t.deepEqual([status, body], [503, 'service unavailable\n']);
  t.regex(String(headers['content-type']), /^text\/plain/);
  t.is(passed.length, 0);
  const refusal = new StatusError(503, 'ServiceUnavailable', 'connection refused');
  const silent = await (await aside({ refusal })).ask('GET', path);
  t.deepEqual([silent.status, silent.body], [503, 'connection refused\n']);
});

test('legacy and aggregated discovery both include aggregated APIs', async (t) => {
  const resources = [{ name: 'flunders', namespaced: true, kind: 'Flunder', verbs: ['get'] }];
  const { ask } = await aside({ answers: { [`/apis/${VERSION}`]: { groupVersion: VERSION, resources } } });
  const groupOf = (groups: any[]) =>
    groups.find(({ name, metadata }) => (name ?? metadata.name) === VERSION.split('/')[0]);
  const aggregated = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
  const { versions } = groupOf((await ask('GET', '/apis', undefined, { accept: aggregated })).body.items);
  t.like(versions, [{ version: 'v1', freshness: 'Current', resources: [{ resource: 'flunders' }] }]);
  t.is(groupOf((await ask('GET', '/apis')).body.groups).preferredVersion.groupVersion, VERSION);
  t.is((await ask('GET', `/apis/${VERSION.split('/')[0]}`)).body.kind, 'APIGroup');
});

test('the OpenAPI documents include only the paths and definitions of the registered aggregated API', async (t) => {
  const ref = (name: string) => ({ $ref: `#/definitions/${name}` });
  const definitions = {
    Flunder: { properties: { metadata: ref('io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta'), spec: ref('Spec') } },
    Spec: { type: 'object' },
    Other: { type: 'object' },
    'io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta': { description: 'an older one' },
  };
  const get = { parameters: [{ $ref: '#/parameters/pretty' }], responses: { 200: { schema: ref('Flunder') } } };
  const paths = { [`/apis/${VERSION}/flunders`]: { get }, '/apis/other.io/v1/others': {} };
  const url = `/openapi/v3/apis/${VERSION}?hash=1`;
  const { ask } = await aside({
    answers: {
      '/openapi/v2': { paths, definitions, parameters: { pretty: { name: 'pretty', in: 'query' } } },
      '/openapi/v3': { paths: { [`apis/${VERSION}`]: { serverRelativeURL: url }, 'apis/other.io/v1': {} } },
    },
  });
  const { body } = await ask('GET', '/openapi/v2');
  t.deepEqual(body.paths[`/apis/${VERSION}/flunders`].get.parameters, [{ name: 'pretty', in: 'query' }]);
  t.deepEqual(body.definitions.Flunder, definitions.Flunder);
  t.deepEqual(body.definitions.Spec, definitions.Spec);
  t.deepEqual([body.definitions.Other, body.paths['/apis/other.io/v1/others']], [undefined, undefined]);
  t.not(body.definitions['io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta'].description, 'an older one');
  const index = (await ask('GET', '/openapi/v3')).body.paths;
  t.deepEqual([index[`apis/${VERSION}`], index['apis/other.io/v1']], [{ serverRelativeURL: url }, undefined]);
});
