/** An Ingress, an IngressRoute and an HTTPRoute answer at the address of Traefik's LoadBalancer Service. */
import assert from 'node:assert/strict';
import { installManifests, patiently } from '../../../../harness/addons/addon-lab.js';
import { condaProgram, DEBIAN, providedChart, renderChart } from '../downloads.js';
import { anObject, aServer } from '../../../../harness/addons/manifests.js';
import type { AddonScenario } from '../scenario.js';

const chart = (): string => providedChart('traefik', '40.2.0', 'https://traefik.github.io/charts');
const VALUES = [
  'global.checkNewVersion=false',
  'global.sendAnonymousUsage=false',
  'providers.kubernetesGateway.enabled=true',
  'gateway.listeners.web.namespacePolicy.from=All',
];

export const scenario: AddonScenario = {
  async obtain(progress) {
    chart();
    const files = { '/usr/bin/traefik': await condaProgram('traefik', 'traefik=3.7.1', progress) };
    return [{ names: ['docker.io/library/traefik:v3.7.1'], base: DEBIAN, files, config: { Entrypoint: ['traefik'] } }];
  },

  install: async (lab) => installManifests(lab.k.in('traefik'), await renderChart('traefik', chart(), VALUES)),

  async use(k, lab) {
    const hosts = ['ingress', 'ingress-route', 'http-route'].map((kind) => `${kind}.${k.namespace}.test`);
    const services = [{ name: 'web', port: 8080 }];
    const parentRefs = [{ name: 'traefik-gateway', namespace: 'traefik' }];
    await k.ok(`create ingress web --class=traefik --rule=${hosts[0]}/*=web:8080`);
    await installManifests(k, [
      ...aServer('web'),
      anObject('traefik.io/v1alpha1', 'IngressRoute', 'web', {
        spec: { routes: [{ match: `Host(\`${hosts[1]}\`)`, services }] },
      }),
      anObject('gateway.networking.k8s.io/v1', 'HTTPRoute', 'web', {
        spec: { parentRefs, hostnames: [hosts[2]], rules: [{ backendRefs: services }] },
      }),
    ]);
    await patiently(async () => {
      const [ingress, route] = (await k.get('ingress/web httproute/web')).items;
      // Traefik copies the address from its Service.
      const [{ ip }] = ingress.status.loadBalancer.ingress;
      assert.equal(route.status.parents.length, 1);
      assert.equal(route.status.parents[0].controllerName, 'traefik.io/gateway-controller');
      for (const host of hosts)
        assert.match(await lab.shell(`curl -fsSm 10 -H 'Host: ${host}' http://${ip}/hostname`), /^web-/);
    });
  },
};
