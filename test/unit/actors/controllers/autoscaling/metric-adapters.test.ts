import test from 'ava';
import type { IMetricSpec } from '../../../../../schemas/api/autoscaling-v2.js';
import { MetricAdapters } from '../../../../../actors/controllers/autoscaling/metric-adapters.js';
import { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import { kinds } from '../../../../../schemas/kind-registry.js';
import { noApis } from '../../../../harness/stage/remote-servers.js';

const target = { type: 'Value', value: '1' };
const metric = { name: 'a|b', selector: { matchLabels: { x: 'y' } } };
const asking = { namespace: 'shop', podSelector: 'app=web', pods: [], views: undefined as never };

/** Creates adapters for these API versions, which respond with `body` and record the requested paths. */
function adaptersOf(versions: Readonly<Record<string, boolean>>, body: object = {}, status = 200) {
  const asked: string[] = [];
  const of = (apiVersion: string) =>
    apiVersion in versions ? ({ apiVersion, isAvailable: versions[apiVersion] } as never) : undefined;
  const ask = async (_: unknown, path: string) => {
    asked.push(path);
    return { status, body: Buffer.from(JSON.stringify(body)) };
  };
  const adapters = new MetricAdapters({ ...noApis, of }, { request: ask }, new KindCatalog(kinds));
  return { asked, told: (spec: object) => adapters.query(spec as IMetricSpec, asking) };
}

test('each metric type is requested from the same path as in Kubernetes', async (t) => {
  const both = { 'custom.metrics.k8s.io/v1beta1': true, 'custom.metrics.k8s.io/v1beta2': true };
  const { asked, told } = adaptersOf({ ...both, 'external.metrics.k8s.io/v1beta1': true });
  const ingress = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', name: 'main' };
  await told({ pods: { metric, target } });
  await told({ object: { metric, target, describedObject: ingress } });
  await told({ object: { metric: { name: 'm' }, target, describedObject: { kind: 'Namespace', name: 'any' } } });
  await told({ external: { metric, target } });
  const custom = '/apis/custom.metrics.k8s.io/v1beta2/namespaces/shop';
  t.deepEqual(asked, [
    `${custom}/pods/*/a%7Cb?labelSelector=app%3Dweb&metricLabelSelector=x%3Dy`,
    `${custom}/ingresses.networking.k8s.io/main/a%7Cb?metricLabelSelector=x%3Dy`,
    `${custom}/metrics/m`,
    '/apis/external.metrics.k8s.io/v1beta1/namespaces/shop/a%7Cb?labelSelector=x%3Dy',
  ]);
});

test('an adapter that serves only v1beta1 is queried in v1beta1, and its quantities are parsed', async (t) => {
  const items = [{ describedObject: { name: 'web-0' }, metricName: 'a|b', value: '1500m' }];
  const { asked, told } = adaptersOf({ 'custom.metrics.k8s.io/v1beta1': true }, { items });
  t.deepEqual(await told({ pods: { metric, target } }), [{ name: 'web-0', milli: 1_500 }]);
  t.regex(asked[0]!, /^\/apis\/custom\.metrics\.k8s\.io\/v1beta1\//);
});

test('the error names the cause: a missing or unavailable adapter, or an error or unusable response', async (t) => {
  const spec = { external: { metric, target } };
  const version = 'external.metrics.k8s.io/v1beta1';
  const failed = 'unable to fetch metrics from external metrics API:';
  const refusal = { kind: 'Status', message: 'no such queue' };
  for (const [{ told }, why] of [
    [adaptersOf({}), `${failed} the server could not find the requested resource (get a|b.external.metrics.k8s.io)`],
    [
      adaptersOf({ [version]: false }),
      `${failed} the server is currently unable to handle the request (get a|b.external.metrics.k8s.io)`,
    ],
    [adaptersOf({ [version]: true }, refusal, 404), `${failed} no such queue`],
    [adaptersOf({ [version]: true }, { items: [] }), 'no metrics returned from external metrics API'],
  ] as const)
    t.deepEqual(await told(spec), { reason: why });
  const customFailed = 'unable to fetch metrics from custom metrics API:';
  const anObject = (apiVersion: string, kind: string) => {
    return { object: { metric, target, describedObject: { apiVersion, kind, name: 'n' } } };
  };
  const custom = { 'custom.metrics.k8s.io/v1beta1': true };
  const value = { value: '1' };
  for (const [{ told }, metricSpec, why] of [
    [adaptersOf({}), { pods: { metric, target } }, 'no custom metrics API (custom.metrics.k8s.io) registered'],
    [
      adaptersOf(custom, [], 500),
      { pods: { metric, target } },
      'the server responded with the status code 500 but did not return more information (get pods.custom.metrics.k8s.io *)',
    ],
    [
      adaptersOf(custom, { items: [value, value] }),
      anObject('v1', 'Service'),
      'the custom metrics API server returned 2 results when we asked for exactly one',
    ],
    [
      adaptersOf(custom),
      anObject('x.io/v1', 'Nothing'),
      'unable to map kind Nothing.x.io to resource: no matches for kind "Nothing" in group "x.io"',
    ],
  ] as const)
    t.deepEqual(await told(metricSpec), { reason: `${customFailed} ${why}` });
});
