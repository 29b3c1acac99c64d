import test from 'ava';
import { resolveEndpoint } from '../../../../runtime/services/endpoints.js';
import { startStage } from '../../../harness/stage/stage.js';

const CONTAINERS = [{ name: 'c', image: 'i', ports: [{ name: 'https', containerPort: 8443 }] }];
const place = { namespace: 'default', name: 'web', port: 443 };
const first = { next: () => 0 };

async function aCluster() {
  const { controlPlane } = await startStage();
  const client = controlPlane.clientFor('test');
  await controlPlane.ensure([
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default', namespace: 'default' } },
  ]);
  const create = async (type: string, kind: string, body: object, apiVersion = 'v1', labels = { app: 'web' }) => {
    const metadata = { name: 'web', namespace: 'default', labels };
    return (await client.create(type, { apiVersion, kind, metadata, ...body })).stored.object;
  };
  const createSlice = (endpoint: object) => {
    const labels = { app: 'web', 'kubernetes.io/service-name': 'web' };
    const ports = [{ name: 'tls', port: 9443 }];
    const body = { addressType: 'IPv4', endpoints: [endpoint], ports };
    return create('endpointslices.discovery.k8s.io', 'EndpointSlice', body, 'discovery.k8s.io/v1', labels);
  };
  return { create, createSlice, way: () => resolveEndpoint(place, controlPlane.caches, first) };
}

const ports = [{ name: 'tls', port: 443, targetPort: 'https' }];
const spec = { selector: { app: 'web' }, ports };

test('a Service resolves to a pod through its node, and to any other endpoint by address', async (t) => {
  const { create, createSlice, way } = await aCluster();
  await create('services', 'Service', { spec });
  const pod = await create('pods', 'Pod', { spec: { nodeName: 'n1', containers: CONTAINERS } });
  await createSlice({ addresses: ['10.1.0.1'], targetRef: { kind: 'Pod', name: 'web', namespace: 'default' } });
  const { uid } = pod.metadata;
  const open = { kind: 'portForward', namespace: 'default', pod: 'web', uid, port: 9443 };
  t.deepEqual(await way(), { node: 'n1', open } as never);

  const outside = await aCluster();
  await outside.create('services', 'Service', { spec: { ports } });
  await outside.createSlice({ addresses: ['192.0.2.7'] });
  t.like(await outside.way(), { address: '192.0.2.7', port: 9443 });
});

test('a missing Service, port or ready endpoint is reported by name', async (t) => {
  const { create, createSlice, way } = await aCluster();
  await t.throwsAsync(way, { message: 'service "web" not found' });
  await create('services', 'Service', { spec });
  await t.throwsAsync(way, { message: 'no endpoints available for service "web"' });
  await createSlice({ addresses: ['10.1.0.1'], conditions: { ready: false } });
  await t.throwsAsync(way, { message: 'no endpoints available for service "web"' });
  const other = await aCluster();
  await other.create('services', 'Service', { spec: { ports: [{ port: 80 }] } });
  await t.throwsAsync(other.way, { message: 'no service port 443 found for service "web"' });
});
