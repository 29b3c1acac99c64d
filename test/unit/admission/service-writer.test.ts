import test from 'ava';
import type { StatusError } from '../../../schemas/errors.js';
import { aService, aServiceStage } from './service-stage.js';

const open = async (t: { teardown(fn: () => void): void }, cidrs = ['10.96.0.0/12']) => {
  const stage = await aServiceStage(cidrs);
  t.teardown(stage.stop);
  const { client } = stage;
  const create = async (name: string, spec?: object, options?: object): Promise<any> =>
    (await client.create('services', aService(name, spec), options)).stored.object['spec'];
  const patch = async (name: string, spec: object): Promise<any> =>
    (await client.patch('services', `default/${name}`, { patchType: 'merge', patch: { spec }, target: '' })).stored
      .object['spec'];
  const refusal = async (write: Promise<unknown>) =>
    write.then(
      () => 'accepted',
      (error: StatusError) => error.message,
    );
  return { ...stage, create, patch, refusal };
};

const sorted = (names: readonly string[]) => names.toSorted();

test('a Service gets a cluster IP above the static band, and an IPAddress that refers to it', async (t) => {
  const { create, controlPlane } = await open(t);
  const { clusterIP, clusterIPs, ipFamilies, ipFamilyPolicy } = await create('web');
  t.deepEqual([clusterIPs, ipFamilies, ipFamilyPolicy], [[clusterIP], ['IPv4'], 'SingleStack']);
  t.regex(clusterIP, /^10\.(9[6-9]|10\d|11[01])\./);
  t.notRegex(clusterIP, /^10\.96\.0\./);
  const { labels, object } = controlPlane.caches.loaded('ipaddresses.networking.k8s.io')!.get(clusterIP)!;
  t.deepEqual(labels, {
    'ipaddress.kubernetes.io/ip-family': 'IPv4',
    'ipaddress.kubernetes.io/managed-by': 'ipallocator.k8s.io',
  });
  t.deepEqual(object['spec'], { parentRef: { resource: 'services', namespace: 'default', name: 'web' } });
});

test('a taken or out-of-range IP or node port is rejected as in Kubernetes, and leaks no reservation', async (t) => {
  const { create, refusal, reserved } = await open(t);
  const nodePort = (port: number) => ({ type: 'NodePort', ports: [{ port: 80, nodePort: port }] });
  await create('web', { clusterIP: '10.96.0.10', ...nodePort(30_080) });
  const before = reserved().length;
  t.is(
    await refusal(create('db', { clusterIP: '10.96.0.10' })),
    'Service "db" is invalid: spec.clusterIPs: Invalid value: ["10.96.0.10"]: failed to allocate IP 10.96.0.10: provided IP is already allocated',
  );
  t.is(
    await refusal(create('db', { clusterIP: '192.168.0.1' })),
    'Service "db" is invalid: spec.clusterIPs: Invalid value: ["192.168.0.1"]: failed to allocate IP 192.168.0.1: the provided network does not match the current range',
  );
  t.is(
    await refusal(create('db', nodePort(30_080))),
    'Service "db" is invalid: spec.ports[0].nodePort: Invalid value: 30080: provided port is already allocated',
  );
  t.is(
    await refusal(create('db', nodePort(80))),
    'Service "db" is invalid: spec.ports[0].nodePort: Invalid value: 80: provided port is not in the valid range. The range of valid ports is 30000-32767',
  );
  t.is(await refusal(create('web')), 'services "web" already exists');
  t.regex(await refusal(create('db', { sessionAffinity: 'Odd' })), /spec.sessionAffinity: Unsupported value/);
  t.regex(await refusal(create('Db')), /^Service "Db" is invalid: metadata.name: Invalid value/);
  t.is(reserved().length, before);
});

test('allocation fails when the range is full, and resumes when a ServiceCIDR is added', async (t) => {
  const { create, client, refusal } = await open(t, ['10.0.0.0/29']);
  const given = new Set<string>();
  for (let i = 0; i < 6; i++) given.add((await create(`s${i}`)).clusterIP);
  t.is(given.size, 6);
  t.is(
    await refusal(create('more')),
    'Internal error occurred: failed to allocate a serviceIP for Service "more": range is full',
  );
  await client.create('servicecidrs.networking.k8s.io', {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'ServiceCIDR',
    metadata: { name: 'more' },
    spec: { cidrs: ['10.0.1.0/29'] },
  });
  t.regex((await create('more')).clusterIP, /^10\.0\.1\.[1-6]$/);
});

test('a dual-stack Service gets both IP families, and can release the secondary one', async (t) => {
  const { create, patch, refusal, reserved } = await open(t, ['10.0.0.0/24', 'fd00::/112']);
  const both = await create('both', { ipFamilyPolicy: 'PreferDualStack' });
  t.deepEqual(both.ipFamilies, ['IPv4', 'IPv6']);
  t.regex(both.clusterIPs[1], /^fd00::/);
  t.deepEqual((await create('six', { ipFamilies: ['IPv6'] })).ipFamilies, ['IPv6']);
  t.deepEqual((await create('open', { clusterIP: 'None' })).ipFamilies, ['IPv4', 'IPv6']);
  const [first, second] = both.clusterIPs;
  t.regex(
    await refusal(patch('both', { clusterIPs: [first], ipFamilies: ['IPv4'] })),
    /must be 'SingleStack' to release the secondary cluster IP/,
  );
  t.deepEqual((await patch('both', { ipFamilyPolicy: 'SingleStack' })).clusterIPs, [first]);
  t.false(reserved().includes(second));
  t.is((await patch('both', { ipFamilyPolicy: 'RequireDualStack' })).clusterIPs.length, 2);
});

test('a change of Service type allocates what it needs and releases what it no longer uses', async (t) => {
  const { create, patch, client, reserved } = await open(t);
  const { clusterIP } = await create('web', {
    ports: [
      { name: 'a', port: 80 },
      { name: 'b', port: 80, protocol: 'UDP' },
    ],
  });
  const { ports } = await patch('web', { type: 'NodePort' });
  t.deepEqual(sorted(reserved()), sorted([clusterIP, ...ports.map(({ nodePort }: any) => String(nodePort))]));
  const local = await patch('web', { type: 'LoadBalancer', externalTrafficPolicy: 'Local' });
  t.true(reserved().includes(String(local.healthCheckNodePort)));
  t.deepEqual(local.ports, ports);
  await patch('web', { type: 'ClusterIP', externalTrafficPolicy: null });
  t.deepEqual(reserved(), [clusterIP]);
  const named = await patch('web', { type: 'ExternalName', externalName: 'example.com' });
  t.is(named.clusterIP, undefined);
  t.deepEqual(reserved(), []);
  t.truthy((await patch('web', { type: 'ClusterIP', externalName: null })).clusterIP);
  const metadata = { name: 'web', namespace: 'default' };
  await client.create('endpoints', { apiVersion: 'v1', kind: 'Endpoints', metadata });
  await client.delete('services', 'default/web');
  t.deepEqual(reserved(), []);
  t.is(await client.read('endpoints', 'default/web'), undefined);
});

test('resending the original manifest is a no-op, and TCP and UDP share one node port', async (t) => {
  const { create, client } = await open(t);
  const ports = [
    { name: 'a', port: 53 },
    { name: 'b', port: 53, protocol: 'UDP' },
  ];
  const first = await create('dns', { type: 'NodePort', ports });
  t.is(first.ports[0].nodePort, first.ports[1].nodePort);
  const again = await client.replace('services', aService('dns', { type: 'NodePort', ports }) as never);
  t.is(again.result, 'unchanged');
});

test('a dry run shows placeholders and reserves nothing, and create-on-update allocates', async (t) => {
  const { create, client, refusal, reserved } = await open(t);
  const shown = await create('web', { type: 'NodePort' }, { dryRun: true });
  t.deepEqual([shown.clusterIP, shown.ports[0].nodePort], ['10.96.0.0', 32_769]);
  t.deepEqual(reserved(), []);
  const put = await client.replace('services', aService('web', { clusterIP: '10.96.0.7' }) as never, {
    createUid: 'u1',
  });
  t.is(put.result, 'created');
  t.deepEqual(reserved(), ['10.96.0.7']);
  t.regex(
    await refusal(create('db', { clusterIP: '10.96.0.7' }, { dryRun: true })),
    /provided IP is already allocated/,
  );
});

test('a deleted IPAddress of a Service is recreated, and user-created IPAddresses are kept', async (t) => {
  const { create, client, reserved, ...stage } = await open(t);
  const { clusterIP } = await create('web');
  const own = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'IPAddress',
    metadata: { name: '192.168.0.1' },
    spec: { parentRef: { group: 'gateway.networking.k8s.io', resource: 'gateways', name: 'g' } },
  };
  await client.create('ipaddresses.networking.k8s.io', own);
  await client.delete('ipaddresses.networking.k8s.io', clusterIP);
  await stage.pass(200_000);
  t.deepEqual(sorted(reserved()), sorted([clusterIP, '192.168.0.1']));
});
