import test from 'ava';
import { namespaceOf } from '../../../../schemas/stacks/object-names.js';
import { dns1035Label } from '../../../../schemas/meta/names.js';
import { DNS_ALIASES } from '../../../../schemas/stacks/dns-aliases.js';
import { networkLabel, sharedNetworkLabel } from '../../../../schemas/stacks/stack-labels.js';
import { containerOf, convert, podOf, serviceOf, sharedOf, specOf, templateOf, web } from './converted.js';

test('names that are invalid or collide get distinct objects, and still resolve', async (t) => {
  const names = ['my-db', 'my_db', 'My.DB', '2fa', 'constructor', '_', `${'a'.repeat(60)}_1`, `${'a'.repeat(60)}_2`];
  const conversion = await convert(`services: {${names.map((name) => `"${name}": {image: a}`).join()}}`);
  t.deepEqual(conversion.refusals, []);
  const services = new Map(
    sharedOf(conversion, 'Service').map(({ metadata }) => [metadata.name, metadata.annotations!]),
  );
  t.is(services.size, 2 * names.length);
  t.is(serviceOf(conversion, 'my-db').workload.metadata.name, 'my-db');
  for (const name of names) {
    const objectName = serviceOf(conversion, name).workload.metadata.name;
    t.deepEqual(dns1035Label(objectName), []);
    t.is(services.get(objectName)![DNS_ALIASES]!.split(',')[0], name.toLowerCase());
  }
  t.not(namespaceOf('my_app'), namespaceOf('my-app'));
});

test('a service resolves by all its names, without ports and before it is healthy', async (t) => {
  const keys = 'container_name: the_web, hostname: www.example.com, networks: {default: {aliases: [site]}}';
  const conversion = await convert(web(keys, '  z: {image: a, links: ["web:linked"]}'));
  const [service] = sharedOf(conversion, 'Service');
  const names = ['web', 'the_web', 'www.example.com', 'site', 'linked'];
  t.is(
    service!.metadata.annotations![DNS_ALIASES],
    [...names, 'tasks.web', ...names.map((name) => `${name}.shop_default`)].join(),
  );
  t.like(specOf(service), { clusterIP: 'None', publishNotReadyAddresses: true, ports: undefined });
  t.is(podOf(conversion).hostnameOverride, 'www.example.com');
});

test('a network admits only its members, and an internal one confines those that have no other', async (t) => {
  const conversion = await convert(
    web('networks: [front, back]', '  db: {image: db, networks: [back]}\nnetworks: {front: , back: {internal: true}}'),
  );
  const policies = sharedOf(conversion, 'NetworkPolicy');
  t.deepEqual(
    policies.map(({ metadata }) => metadata.name),
    ['network.back', 'network.front', 'service.db'],
  );
  const podSelector = { matchLabels: { [networkLabel('back')]: 'true' } };
  t.deepEqual(specOf(policies[0]), { podSelector, policyTypes: ['Ingress'], ingress: [{ from: [{ podSelector }] }] });
  t.like(specOf(policies[2]), { policyTypes: ['Ingress', 'Egress'], egress: [{ to: [{ podSelector }] }] });
  t.like(templateOf(conversion, 'db').metadata!.labels, {
    ...podSelector.matchLabels,
    [networkLabel('front')]: undefined,
  });
});

test('a service without a network is isolated in both directions', async (t) => {
  const { shared } = await convert(web('network_mode: none'));
  t.is(shared.length, 1);
  t.like(specOf(shared[0]), { policyTypes: ['Ingress', 'Egress'], ingress: undefined, egress: undefined });
});

test('an external network and the named network of another stack meet on one label', async (t) => {
  const label = sharedNetworkLabel('proxy');
  for (const network of ['{name: proxy}', '{name: proxy, external: true}']) {
    const conversion = await convert(
      web('networks: {edge: , default: {aliases: [private]}}', `networks: {edge: ${network}}`),
    );
    t.is(conversion.namespace.metadata.labels[label], 'true');
    t.is(templateOf(conversion).metadata!.labels![label], 'true');
    t.is(sharedOf(conversion, 'Service')[0]!.metadata.annotations![label], 'web,shop-web-1,tasks.web,web.proxy');
  }
});

test('a network whose name is written can be joined, even if that is its default name', async (t) => {
  const isShared = async (network: string) => {
    const { namespace } = await convert(web('networks: [edge]', `networks: {edge: ${network}}`));
    return sharedNetworkLabel('shop_edge') in namespace.metadata.labels;
  };
  t.true(await isShared('{name: shop_edge}'));
  t.false(await isShared('{driver: bridge}'));
  t.false(await isShared('null'));
});

test('published ports are host ports, and only those beyond loopback are open to other networks', async (t) => {
  const conversion = await convert(web('ports: ["53:53", "53:53/udp", "[::]:53:53", "127.0.0.1:8080:80"]'));
  t.deepEqual(containerOf(conversion).ports, [
    { containerPort: 53, protocol: 'TCP', hostPort: 53 },
    { containerPort: 53, protocol: 'UDP', hostPort: 53 },
    { containerPort: 80, protocol: 'TCP', hostPort: 8080, hostIP: '127.0.0.1' },
  ]);
  t.deepEqual(specOf(sharedOf(conversion, 'NetworkPolicy')[1]).ingress, [
    {
      ports: [
        { port: 53, protocol: 'TCP' },
        { port: 53, protocol: 'UDP' },
      ],
    },
  ]);
});

test('several replicas share a load balancer, and a port without a number is a NodePort', async (t) => {
  const conversion = await convert(
    web('scale: 2, ports: ["8080:80", "8080:80/udp", "90"]', '  web-published: {image: a}'),
  );
  const services = sharedOf(conversion, 'Service');
  t.is(services.length, 6);
  const types = serviceOf(conversion).ports.map(({ serviceName }) =>
    specOf(services.find(({ metadata }) => metadata.name === serviceName)),
  );
  t.like(types, [
    { type: 'LoadBalancer', ports: [{ name: 'tcp-8080', targetPort: 80 }, { name: 'udp-8080' }] },
    { type: 'LoadBalancer' },
    { type: 'NodePort' },
  ]);
  t.false(containerOf(conversion).ports!.some(({ hostPort }) => hostPort));
});

test('extra hosts are grouped by address', async (t) => {
  const conversion = await convert(web('extra_hosts: ["a:192.0.2.1", "host.docker.internal:host-gateway"]'));
  t.deepEqual(podOf(conversion).hostAliases, [{ ip: '192.0.2.1', hostnames: ['a', 'host.docker.internal'] }]);
});

test('an entry for IPv6 beside one for all addresses adds nothing, in either order', async (t) => {
  for (const keys of ['ports: ["[::]:80:80", "0.0.0.0:80:80"]', 'scale: 2, ports: ["80:80", "[::]:80:80"]']) {
    const conversion = await convert(web(keys));
    t.deepEqual([conversion.refusals, conversion.warnings], [[], []]);
    t.deepEqual(
      serviceOf(conversion).ports.map(({ published, hostIP }) => [published, hostIP]),
      [[80, undefined]],
    );
  }
});

test('the headless Service lists ports and expose, and derived names never cause a refusal', async (t) => {
  const conversion = await convert(web('scale: 500, ports: ["8080:80"], expose: [80, 53/udp, 1000-9000]'));
  t.deepEqual(conversion.refusals, []);
  const ports = specOf(sharedOf(conversion, 'Service')[0])['ports'] as { name: string }[];
  t.like(ports, [{ name: 'tcp-80' }, { name: 'udp-53', port: 53, protocol: 'UDP' }, { name: 'tcp-1000' }]);
  t.is(ports.length, 100);
});
