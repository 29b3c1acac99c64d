import test from 'ava';
import { apiServiceObjects } from '../../../../../schemas/kinds/core/api-service-objects.js';
import { startStage } from '../../../../harness/stage/stage.js';
import { bootstrapObjects } from '../../../../../schemas/kinds/core/bootstrap-objects.js';

const facts = { caCertificatePem: 'PEM', apiPort: 6443, machineAddress: '192.0.2.7', serviceAddress: '10.96.0.1' };

test('the kubernetes Service points to the listen address, and is not ready if that is loopback', (t) => {
  const placeOf = (apiHost: string, machineAddress: string | undefined = facts.machineAddress) => {
    const [, slice, { subsets }]: any[] = apiServiceObjects({ ...facts, apiHost, machineAddress }) as any[];
    return { endpoints: slice.endpoints, subsets };
  };
  const ports = [{ name: 'https', protocol: 'TCP', port: 6443 }];
  const ready = (ip: string) => ({
    endpoints: [{ addresses: [ip], conditions: { ready: true } }],
    subsets: [{ addresses: [{ ip }], ports }],
  });
  t.deepEqual(placeOf('198.51.100.1'), ready('198.51.100.1'));
  for (const all of ['0.0.0.0', '::', 'troupe.example.com']) t.deepEqual(placeOf(all), ready('192.0.2.7'), all);
  const closed = {
    endpoints: [{ addresses: ['192.0.2.7'], conditions: { ready: false } }],
    subsets: [{ notReadyAddresses: [{ ip: '192.0.2.7' }], ports }],
  };
  for (const own of ['127.0.0.1', '127.1.2.3', '::1', 'localhost']) t.deepEqual(placeOf(own), closed, own);
  t.deepEqual(placeOf('127.0.0.1', '127.0.0.1'), { endpoints: [], subsets: [] });
});

test('a restart on another address or port updates the Service, its EndpointSlice and its Endpoints', async (t) => {
  const { controlPlane } = await startStage();
  const start = (place: object) => controlPlane.ensure(bootstrapObjects({ ...facts, apiHost: '0.0.0.0', ...place }));
  const entry = (type: string) => controlPlane.caches.loaded(type)!.get('default/kubernetes')!;
  const types = ['services', 'endpointslices.discovery.k8s.io', 'endpoints'] as const;
  const said = () => {
    const [service, slice, endpoints] = types.map((type) => entry(type).object);
    return [
      service!['spec'].ports[0].targetPort,
      [slice!['endpoints'][0].addresses[0], slice!['ports'][0].port],
      [endpoints!['subsets'][0].addresses[0].ip, endpoints!['subsets'][0].ports[0].port],
    ];
  };
  await start({});
  t.deepEqual(said(), [6443, ['192.0.2.7', 6443], ['192.0.2.7', 6443]]);
  const revisions = () => types.map((type) => entry(type).resourceVersion);
  const before = revisions();
  await start({});
  t.deepEqual(revisions(), before, 'up-to-date objects are not written again');
  await start({ apiPort: 7443, machineAddress: '192.0.2.8' });
  t.deepEqual(said(), [7443, ['192.0.2.8', 7443], ['192.0.2.8', 7443]]);
  await start({ apiHost: '2001:db8::1' });
  t.deepEqual(said(), [6443, ['2001:db8::1', 6443], ['2001:db8::1', 6443]]);
  t.is(entry(types[1]).object['addressType'], 'IPv6');
});

test('an API on the loopback address publishes its listener for pods as the ready endpoint', (t) => {
  const podListener = { address: '10.200.0.1', port: 7443 };
  const [service, slice, endpoints] = apiServiceObjects({ ...facts, apiHost: '127.0.0.1', podListener });
  const ports = [{ name: 'https', protocol: 'TCP', port: 7443 }];
  t.like(service, { spec: { ports: [{ port: 443, targetPort: 7443 }] } });
  t.like(slice, { endpoints: [{ addresses: ['10.200.0.1'], conditions: { ready: true } }], ports });
  t.like(endpoints, { subsets: [{ addresses: [{ ip: '10.200.0.1' }], ports }] });
  const open = { ...facts, apiHost: '0.0.0.0' };
  t.deepEqual(apiServiceObjects({ ...open, podListener }), apiServiceObjects(open));
});

test('a wildcard address in cluster-info is replaced on startup, and any other address is kept', async (t) => {
  const { controlPlane } = await startStage();
  const start = () => controlPlane.ensure(bootstrapObjects({ ...facts, apiHost: '0.0.0.0' }));
  const info = () => controlPlane.caches.loaded('configmaps')!.get('kube-public/cluster-info')!.object;
  const server = () => /server: (\S+)/.exec(info()['data'].kubeconfig)?.[1];
  const afterStartWith = async (url: string) => {
    const kubeconfig = info()['data'].kubeconfig.replace(/server: \S+/, `server: ${url}`);
    await controlPlane.clientFor('test').replace('configmaps', { ...info(), data: { kubeconfig } });
    await start();
    return server();
  };
  await start();
  t.is(server(), 'https://192.0.2.7:6443');
  t.is(await afterStartWith('https://0.0.0.0:6443'), 'https://192.0.2.7:6443');
  t.is(await afterStartWith('https://[::]:6443'), 'https://192.0.2.7:6443');
  t.is(await afterStartWith('https://api.example.com'), 'https://api.example.com');
});
