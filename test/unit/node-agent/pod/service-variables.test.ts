import test from 'ava';
import { linkVariables } from '../../../../node-agent/pod/service-variables.js';
import type { ServiceItem } from '../../../../schemas/messages/service-feeds.js';
import type { Pod } from '../../../../schemas/meta/object.js';

const service = (address: string | undefined, ...ports: ServiceItem['ports']): ServiceItem => ({
  type: 'ClusterIP',
  clusterIPs: address === undefined ? [] : [address],
  ports,
});
const redis = service('10.96.0.7', { name: '', protocol: 'TCP', port: 6_379 });
const pod = (spec = {}) => ({ metadata: { namespace: 'shop', name: 'p' }, spec }) as unknown as Pod;

test('a pod gets Docker link variables for the Services in its namespace', (t) => {
  const services = new Map([
    ['shop/redis-master', redis],
    ['shop/headless', service(undefined, { name: '', protocol: 'TCP', port: 1 })],
    ['shopping/other', redis],
  ]);
  t.deepEqual(Object.fromEntries(linkVariables(pod(), services)), {
    REDIS_MASTER_SERVICE_HOST: '10.96.0.7',
    REDIS_MASTER_SERVICE_PORT: '6379',
    REDIS_MASTER_PORT: 'tcp://10.96.0.7:6379',
    REDIS_MASTER_PORT_6379_TCP: 'tcp://10.96.0.7:6379',
    REDIS_MASTER_PORT_6379_TCP_PROTO: 'tcp',
    REDIS_MASTER_PORT_6379_TCP_PORT: '6379',
    REDIS_MASTER_PORT_6379_TCP_ADDR: '10.96.0.7',
  });
});

test('a pod with enableServiceLinks false gets no link variables', (t) => {
  t.is(linkVariables(pod({ enableServiceLinks: false }), new Map([['shop/redis', redis]])).size, 0);
});

test('each named port has a variable, and IPv6 addresses are bracketed', (t) => {
  const dns = service(
    'fd96::a',
    { name: 'dns', protocol: 'UDP', port: 53 },
    { name: 'dns-tcp', protocol: 'TCP', port: 53 },
  );
  const found = linkVariables(pod(), new Map([['shop/dns', dns]]));
  t.deepEqual(
    ['DNS_SERVICE_PORT_DNS', 'DNS_SERVICE_PORT_DNS_TCP', 'DNS_PORT', 'DNS_PORT_53_TCP'].map((name) => found.get(name)),
    ['53', '53', 'udp://[fd96::a]:53', 'tcp://[fd96::a]:53'],
  );
});
