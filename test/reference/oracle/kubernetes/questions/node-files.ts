/** A pod's hostname and DNS configuration. */
import { kernelNameOf, nameAndDomainOf } from '../../../../../node-agent/pod/pod-hostname.js';
import { dnsOf } from '../../../../../node-agent/network/resolv-conf.js';
import { parseResolvConf } from '../../../../../node-agent/volumes/resolv-conf.js';
import type { Pod } from '../../../../../schemas/meta/object.js';
import { type Mechanism, oneOf, type Pick, picksFor, someOf } from '../mechanism.js';

const many = <T>(pick: Pick, most: number, one: (index: number) => T): T[] =>
  Array.from({ length: pick(most + 1) }, (_, i) => one(i));

interface Resolver {
  readonly pod: Pod;
  /** The host's resolv.conf. */
  readonly host: string;
  readonly cluster: readonly string[];
}

const SERVERS = ['10.0.0.2', '10.0.0.3', '8.8.8.8', 'fd00::53'];
const POLICIES = ['ClusterFirst', 'ClusterFirst', 'ClusterFirstWithHostNet', 'Default', 'None'];
const DOMAINS = ['lan', 'a.example', 'b.example.', 'svc.cluster.local', '.', `x.${'long.'.repeat(60)}`];
const OPTIONS = ['ndots:2', 'ndots:5', 'edns0', 'timeout:1', 'single-request-reopen'];

export const resolverFiles: Mechanism<Resolver> = {
  name: 'resolver-files',
  program: 'kubelet',
  cases: 2_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const searches = () =>
      pick(4) === 0 ? many(pick, 40, (i) => `${'d'.repeat(pick(120) + 1)}${i}.example`) : someOf(pick, DOMAINS);
    const lines = [
      ...someOf(pick, SERVERS).map((server) => `nameserver ${server}`),
      ...many(pick, 2, () => `search ${searches().join(' ')}`),
      ...many(pick, 2, () => `options ${someOf(pick, OPTIONS).join(' ')}`),
      '# by hand',
    ];
    const options = someOf(pick, OPTIONS).map((option) => {
      const [name, value] = option.split(':');
      return { name, ...(value && { value }) };
    });
    const dnsConfig = { nameservers: someOf(pick, SERVERS), searches: searches(), options };
    const spec = { dnsPolicy: oneOf(pick, POLICIES), hostNetwork: pick(4) === 0, ...(pick(2) && { dnsConfig }) };
    const cluster = oneOf(pick, [[], ['10.96.0.10'], ['10.96.0.10', 'fd00::a']]);
    return {
      pod: { metadata: { namespace: 'n', name: 'p' }, spec } as unknown as Pod,
      host: lines.join('\n'),
      cluster,
    };
  },
  answer({ pod, host, cluster: servers }) {
    const cluster = servers.length > 0 ? { servers, domain: 'cluster.local' } : undefined;
    const found = dnsOf(pod, parseResolvConf(host), cluster);
    const told = found.omitted.map((message) => `Warning DNSConfigForming ${message}`);
    const options = found.options.toSorted();
    return [found.servers.join(' '), found.searches.join(' '), options.join(' '), ...told].join('\n');
  },
};

const LONG = 'a-name-of-thirty-two-characters-'.repeat(2);

export const podHostnames: Mechanism<Pod> = {
  name: 'pod-hostnames',
  program: 'kubelet',
  cases: 1_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const name = oneOf(pick, ['web-0', `${LONG}x`, `${LONG}.x`, `${LONG.slice(0, 62)}.-x`]);
    const hostname = pick(2) ? { hostname: 'own' } : {};
    const subdomain = pick(2) ? { subdomain: oneOf(pick, ['db', LONG.slice(0, 40)]) } : {};
    const override = pick(4) ? {} : { hostnameOverride: oneOf(pick, ['other.example', `${LONG}y`]) };
    const setHostnameAsFQDN = oneOf(pick, [undefined, true, true, false]);
    const spec = { ...hostname, ...subdomain, ...override, setHostnameAsFQDN };
    return { metadata: { namespace: 'shop', name }, spec } as unknown as Pod;
  },
  answer(pod) {
    const { hostname, domain } = nameAndDomainOf(pod, 'cluster.local');
    let kernel: string;
    try {
      kernel = kernelNameOf(pod, 'cluster.local');
    } catch (error) {
      kernel = (error as Error).message;
    }
    return `${hostname} ${domain} ${kernel}`;
  },
};
