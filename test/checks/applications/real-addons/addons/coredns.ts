/** With the built-in DNS server off, CoreDNS resolves Service, headless, SRV and reverse names for a pod. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { buildGoProgram } from '../../../../harness/programs/build-go-program.js';
import { mustRunOn } from '../../../../harness/lab/machine-commands.js';
import { installManifests, patiently } from '../../../../harness/addons/addon-lab.js';
import { anObject, aServer, containersOf, parseManifests } from '../../../../harness/addons/manifests.js';
import { goModuleSource, goModuleVersion } from '../../../../harness/programs/go-modules.js';
import type { AddonScenario } from '../scenario.js';

const module = 'github.com/coredns/coredns';
const IMAGE = `registry.k8s.io/coredns/coredns:${goModuleVersion(module)}`;
/** CoreDNS's documented way to choose plugins. The others need the libraries of several clouds. */
const PLUGINS = 'cache errors forward health kubernetes loadbalance loop metrics ready reload';
const launcher = `package main
import "${module}/coremain"
${PLUGINS.replaceAll(/(\w+) ?/g, `import _ "${module}/plugin/$1"\n`)}
func main() { coremain.Run() }`;

export const scenario: AddonScenario = {
  // A change of settings restarts the node agents.
  runsAlone: true,

  async obtain(progress) {
    const files = { '/coredns': await buildGoProgram({ module, launcher }, progress) };
    return [{ names: [IMAGE], files, config: { Entrypoint: ['/coredns'] } }];
  },

  async install(lab) {
    const k = lab.k.in('kube-system');
    const template = `${await goModuleSource('k8s.io/kubernetes')}/cluster/addons/dns/coredns/coredns.yaml.base`;
    const objects = parseManifests(
      readFileSync(template, 'utf8')
        .replace('__DNS__DOMAIN__', 'cluster.local')
        .replace('__DNS__SERVER__', (await k.get('service/kube-dns')).spec.clusterIP)
        // Names outside the cluster resolve nowhere.
        .replace('/etc/resolv.conf', '127.0.0.1:5353'),
    );
    containersOf(objects)[0].image = IMAGE;
    await installManifests(k, objects);
    await mustRunOn(lab.control, 'settings', 'set', '--dns=external');
  },

  async use(k, lab) {
    const spec = { clusterIP: 'None', selector: { app: 'web' }, ports: [{ name: 'main', port: 8080 }] };
    const server = aServer('web', {}, 8080, { hostname: 'first', subdomain: 'peers' });
    await installManifests(k, [...server, anObject('v1', 'Service', 'peers', { spec })]);
    const [service, pod] = (await k.get('services,pods -l app=web')).items;
    const zone = `${k.namespace}.svc.cluster.local`;
    const answers = {
      [`-type=a web.${zone}`]: `Address: ${service.spec.clusterIP}\n`,
      [`-type=a peers.${zone}`]: `Address: ${pod.status.podIP}\n`,
      [`-type=srv _main._tcp.peers.${zone}`]: `8080 first.peers.${zone}`,
      [service.spec.clusterIP]: `name = web.${zone}`,
    };
    const countSrvQueries = async (): Promise<number> => {
      const metrics = await lab.k.ok(
        'get --raw /api/v1/namespaces/kube-system/services/kube-dns:metrics/proxy/metrics',
      );
      return Number(/^coredns_dns_requests_total.*"SRV".* (\d+)$/m.exec(metrics)?.[1] ?? 0);
    };
    const before = await patiently(countSrvQueries);
    for (const [query, answer] of Object.entries(answers))
      await patiently(async () => {
        const output = await k.ok(`exec deploy/web -- nslookup ${query}`);
        assert.ok(output.includes(answer), output);
      });
    assert.ok((await countSrvQueries()) > before, 'another server than CoreDNS answered');
  },
};
