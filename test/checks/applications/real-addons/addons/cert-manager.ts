/** A Certificate is issued and renewed, and the webhook refuses a bad one. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { CERT_MANAGER, certManagerChart } from '../../../../harness/programs/acme-programs.js';
import { buildGoProgram } from '../../../../harness/programs/build-go-program.js';
import { installManifests, patiently } from '../../../../harness/addons/addon-lab.js';
import { anObject, containersOf, renderManifests } from '../../../../harness/addons/manifests.js';
import type { AddonScenario } from '../scenario.js';

const IMAGE = 'troupe.test/cert-manager:1';
const API = 'cert-manager.io/v1';

export const scenario: AddonScenario = {
  async obtain(progress) {
    const link = { link: '/controller' };
    const files = {
      '/controller': await buildGoProgram(CERT_MANAGER, progress),
      '/webhook': link,
      '/cainjector': link,
    };
    return [{ names: [IMAGE], files, config: { User: '1000' } }];
  },
  async install({ k }) {
    const flags = ['--namespace=cert-manager', '--set=crds.enabled=true,startupapicheck.enabled=false'];
    const objects = await renderManifests('helm', 'template', 'cert-manager', await certManagerChart(), ...flags);
    for (const container of containersOf(objects))
      Object.assign(container, { image: IMAGE, command: [container.name.replace('cert-manager-', '/')] });
    await installManifests(k.in('cert-manager'), objects);
  },
  async use(k) {
    await patiently(() => k.apply(anObject(API, 'Issuer', 'own', { spec: { selfSigned: {} } })));
    const spec = { secretName: 'shop', dnsNames: ['shop.test'], issuerRef: { name: 'own' }, renewBefore: '59m45s' };
    const create = (duration: string) => k.apply(anObject(API, 'Certificate', 'shop', { spec: { ...spec, duration } }));
    await assert.rejects(create('1m'), /admission webhook "webhook.cert-manager.io" denied.*spec.duration/s);
    await create('1h');
    const read = async () => new X509Certificate(atob((await k.get('secret shop')).data['tls.crt']));
    const first = await patiently(read);
    assert.equal(first.subjectAltName, 'DNS:shop.test');
    await patiently(async () => assert.ok((await read()).validToDate > first.validToDate, 'it is not renewed'));
  },
};
