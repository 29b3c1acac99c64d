/** Discovery without DNS: Service environment variables and /etc/hosts. */
import { linkVariables } from '../../../../../node-agent/pod/service-variables.js';
import { etcHosts } from '../../../../../node-agent/network/etc-hosts.js';
import type { ServiceItem } from '../../../../../schemas/messages/service-feeds.js';
import type { Pod, Service } from '../../../../../schemas/meta/object.js';
import { type Mechanism, oneOf, type Pick, picksFor, someOf, sortedJson } from '../mechanism.js';

const many = <T>(pick: Pick, least: number, most: number, one: (index: number) => T): T[] =>
  Array.from({ length: least + pick(most - least + 1) }, (_, i) => one(i));

const ADDRESSES = ['10.0.0.1', '10.0.0.2', 'fd00::7', 'fd00::8'];

export const serviceVariables: Mechanism<Service[]> = {
  name: 'service-variables',
  program: 'kubelet',
  cases: 1_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const port = (i: number) => ({
      ...((i > 0 || pick(2) === 0) && { name: `${oneOf(pick, ['http', 'a-b', 'x9'])}${i}` }),
      protocol: oneOf(pick, ['TCP', 'UDP', 'SCTP']),
      port: oneOf(pick, [80, 443, 65_535]),
    });
    return someOf(pick, ['web', 'redis-master', 'a-b-9', 'web-port']).map((name) => {
      const clusterIP = oneOf(pick, [...ADDRESSES, 'None']);
      return { metadata: { name }, spec: { clusterIP, ports: many(pick, 1, 3, port) } } as unknown as Service;
    });
  },
  answer(services) {
    const items = services.map(({ metadata, spec }): [string, ServiceItem] => {
      const { clusterIP = '', ports = [] } = spec as { clusterIP?: string; ports?: object[] };
      return [
        `n/${metadata.name}`,
        { clusterIPs: clusterIP === 'None' ? [] : [clusterIP], ports } as unknown as ServiceItem,
      ];
    });
    const pod = { metadata: { namespace: 'n', name: 'p' }, spec: { containers: [] } } as unknown as Pod;
    return sortedJson(Object.fromEntries(linkVariables(pod, new Map(items))));
  },
};

interface Names {
  readonly ips: readonly string[];
  readonly hostName: string;
  readonly domain: string;
  readonly aliases: readonly { readonly ip: string; readonly hostnames: readonly string[] }[];
}

export const hostsFiles: Mechanism<Names> = {
  name: 'hosts-files',
  program: 'kubelet',
  cases: 1_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const aliases = many(pick, 0, 3, () => ({
      ip: oneOf(pick, ADDRESSES),
      hostnames: someOf(pick, ['db', 'db.internal', 'x']),
    }));
    const domain = oneOf(pick, ['', 'sub.n.svc.cluster.local']);
    return { ips: someOf(pick, ADDRESSES), hostName: oneOf(pick, ['web-0', 'a.b']), domain, aliases };
  },
  answer({ ips, hostName, domain, aliases }) {
    const pod = { metadata: { namespace: 'n' }, spec: { hostAliases: aliases } } as unknown as Pod;
    return etcHosts(pod, ips, { hostname: hostName, domain });
  },
};
