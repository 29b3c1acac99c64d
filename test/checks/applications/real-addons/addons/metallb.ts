/** An address that MetalLB announces answers from outside the cluster, and moves when its node fails. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { buildGoProgram } from '../../../../harness/programs/build-go-program.js';
import { installManifests, patiently, waitFor } from '../../../../harness/addons/addon-lab.js';
import { anObject, aServer, containersOf, readManifests } from '../../../../harness/addons/manifests.js';
import { goModuleSource, goModuleVersion } from '../../../../harness/programs/go-modules.js';
import type { AddonScenario } from '../scenario.js';

const module = 'go.universe.tf/metallb';
/** MetalLB's version of this library does not compile with the shared ones. */
const edits = ['-require=github.com/mdlayher/packet@v1.1.2'];
/** The built-in load balancer keeps the Services without a class, such as Traefik's. */
const CLASS = 'metallb.io/metallb';
/** On the lab's network. The second round gets it only if the first has released it. */
const ADDRESS = '10.250.0.230';

export const scenario: AddonScenario = {
  runsAlone: true,

  async obtain(progress) {
    const image = async (directory: string) => ({
      names: [`quay.io/metallb/${directory}:${goModuleVersion(module)}`],
      files: { [`/${directory}`]: await buildGoProgram({ module, directory, edits }, progress) },
      config: { Entrypoint: [`/${directory}`] },
    });
    return [await image('controller'), await image('speaker')];
  },

  async install(lab) {
    const k = lab.k.in('metallb-system');
    const objects = readManifests(`${await goModuleSource(module)}/config/manifests/metallb-native.yaml`);
    for (const { args } of containersOf(objects)) args.push(`--lb-class=${CLASS}`);
    await installManifests(k, objects);
    const pool = anObject('metallb.io/v1beta1', 'IPAddressPool', 'lab', { spec: { addresses: [`${ADDRESS}/32`] } });
    await patiently(() => k.apply(pool, anObject('metallb.io/v1beta1', 'L2Advertisement', 'lab')));
    await assert.rejects(k.apply({ ...pool, metadata: { name: 'same' } }), /denied the request.*overlaps/);
  },

  async use(k, lab) {
    const [server, service] = aServer('web');
    // Each node answers from its own pod, so the answer shows which one has the address.
    Object.assign(service.spec, { type: 'LoadBalancer', loadBalancerClass: CLASS, externalTrafficPolicy: 'Local' });
    await installManifests(k, [{ ...server, kind: 'DaemonSet' }, service]);
    await waitFor(k, `wait --for=jsonpath={.status.loadBalancer.ingress[0].ip}=${ADDRESS} service/web`);
    // A node would route the address by its own Service rules, without an ARP request.
    const onRouter = ['-n', `-t${lab.bare.network.pid}`, 'curl', '-fsSm10', `http://${ADDRESS}:8080/hostname`];
    const answeringNode = async (): Promise<string> => {
      const { stdout: pod } = await promisify(execFile)('nsenter', onRouter, { env: { PATH: process.env['PATH'] } });
      return (await k.get(`pod/${pod.trim()}`)).spec.nodeName;
    };
    const first = await patiently(answeringNode);
    await lab.powerCycle(lab.workers.find(({ plan }) => plan.name === first)!, async () =>
      assert.notEqual(await patiently(answeringNode), first),
    );
    await patiently(async () => assert.equal(await answeringNode(), first));
  },
};
