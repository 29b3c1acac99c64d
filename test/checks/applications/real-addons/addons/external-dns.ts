/** An Ingress host appears in BIND, and goes with the Ingress. */
import assert from 'node:assert/strict';
import { installManifests, patiently } from '../../../../harness/addons/addon-lab.js';
import { goModuleSource } from '../../../../harness/programs/go-modules.js';
import { goImage } from '../go-image.js';
import { aServer, containersOf, renderManifests } from '../../../../harness/addons/manifests.js';
import type { AddonScenario } from '../scenario.js';

const module = 'sigs.k8s.io/external-dns';
const [IMAGE, BIND] = ['troupe.test/external-dns:1', 'troupe.test/bind:1'];
const BIND_FILES = {
  '/zone/named.conf': {
    text: `options { directory "/zone"; recursion no; dnssec-validation no; notify no; };
      zone "shop.test" { type primary; file "records"; allow-update { any; }; allow-transfer { any; }; };`,
  },
  '/zone/records': { text: '$TTL 5\n@ SOA ns admin 1 60 60 60 5\n@ NS ns\nns A 127.0.0.1\n' },
};

export const scenario: AddonScenario = {
  obtain: async (progress) => [
    await goImage(IMAGE, '/external-dns', { module }, progress),
    { names: [BIND], base: { suite: 'bookworm', packages: ['bind9'] }, files: BIND_FILES },
  ],
  async install(lab) {
    const k = lab.k.in('external-dns');
    await installManifests(k, aServer('bind', { image: BIND, command: ['named', '-g', '-c', '/zone/named.conf'] }, 53));
    const chart = `${await goModuleSource(module)}/charts/external-dns`;
    const flags = ['--namespace=external-dns', '--set=provider.name=rfc2136,policy=sync,interval=5s'];
    const objects = await renderManifests('helm', 'template', 'external-dns', chart, ...flags);
    const [container] = containersOf(objects);
    container.image = IMAGE;
    container.args.push(
      ...['host=bind', 'port=53', 'zone=shop.test', 'insecure', 'axfr'].map((flag) => `--rfc2136-${flag}`),
    );
    await installManifests(k, objects);
  },
  async use(k, lab) {
    const host = `${k.namespace}.shop.test`;
    const { podIP } = (await k.in('external-dns').get('pods -l app=bind')).items[0].status;
    const resolve = (): Promise<string> => lab.shell(`busybox nslookup -type=a ${host}. ${podIP} || :`);
    await k.ok(`create ingress shop --rule=${host}/*=web:8080`);
    await patiently(async () => {
      const { ip } = (await k.get('ingress shop')).status.loadBalancer.ingress[0];
      const answer = await resolve();
      assert.ok(answer.includes(`${host}\nAddress: ${ip}\n`), answer);
    });
    await k.ok('delete ingress shop');
    await patiently(async () => assert.match(await resolve(), /NXDOMAIN/));
  },
};
