/** Follows the manual as written, from three empty machines to an application, and loses each machine in turn. */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import Docker from 'dockerode';
import { buildBusyboxImage } from '../../../../node-agent/containers/docker/local-image.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { mustRunOn, runOn } from '../../../harness/lab/machine-commands.js';
import { promptedCommandsOf } from '../../../harness/manual.js';
import { wellAgain } from '../lifecycle/machine-faults.js';
import { nginxFiles } from '../../../harness/fixtures/stack-images.js';
import { shell } from '../../../harness/lab/machine-shell.js';
import { Terminals } from './manual.js';
import { cutPower, runClient, type Scenario, sees, write } from '../../../harness/lab/scenario.js';

const ALL = ['m1 control', 'm2 control', 'm3 control'];
const NGINX_CONF = `user root; daemon off; error_log stderr; pid /tmp/pid; events {}
http { access_log off; server { listen 80; return 200 "$hostname\\n"; } }`;

/** The lab has no registry, so Debian's nginx stands in for the page's image. */
async function loadNginx(machine: LabMachine): Promise<void> {
  const docker = new Docker(machine.docker);
  await eventually(async () => void (await docker.ping()));
  await buildBusyboxImage(docker, 'nginx:1.27', {
    files: { ...(await nginxFiles()), '/etc/nginx/nginx.conf': { content: NGINX_CONF } },
    changes: ['CMD ["sh", "-c", "mkdir -p /var/lib/nginx /var/log/nginx; exec nginx"]'],
  });
}

export const threeMachines: Scenario = async (lab, progress) => {
  const [m1, m2, m3, laptop] = lab.machines as [LabMachine, LabMachine, LabMachine, LabMachine];
  const servers = [m1, m2, m3];
  const terminals = new Terminals(lab);
  const follow = (heading: string): Promise<void> =>
    progress.step(heading, () => terminals.run(promptedCommandsOf('getting-started/three-machines.md', heading)));
  const assertServe = (machines: readonly LabMachine[]): void => {
    for (const { plan } of machines) {
      const fetch = `timeout 10 busybox wget -Y off -qO- http://${plan.subnet!.publicAddress}/`;
      assert.match(shell(laptop, `for i in $(seq 20); do ${fetch}; done`), /^(web-\S+\n){20}$/);
    }
  };
  for (const machine of servers) await loadNginx(machine);
  await follow('Create the cluster');
  await sees(m1, ALL);
  await follow('Deploy the application');
  const nodes = await runClient(m1, 'get', 'pods', '-o', 'wide');
  for (const name of ['m1', 'm2', 'm3']) assert.match(nodes, new RegExp(`Running.* ${name}\\b`));
  await eventually(() => assertServe(servers));
  assert.match((await runOn(m2, 'doctor')).stdout, /tolerates the loss of any one control-plane node/);
  copyFileSync(m1.fileIn('etc/troupe/admin.kubeconfig'), laptop.fileIn('var/lib/admin.kubeconfig'));

  for (const lost of servers)
    await progress.step(`without ${lost.plan.name}, and with it again`, async () => {
      const others = servers.filter((machine) => machine !== lost);
      await wellAgain(servers);
      cutPower(lost);
      assertServe(others);
      await eventually(() => write(others[1]!, `after-${Date.now()}`));
      if (lost === m1) await follow('Check that it survives');
      // The kubeconfig's current context is that of m1.
      assert.match(
        await mustRunOn(laptop, 'k', '--kubeconfig', '/var/lib/admin.kubeconfig', 'get', 'deployments'),
        /^web /m,
      );
      await mustRunOn(others[1]!, 'backup', `/var/lib/without-${lost.plan.name}.backup`);
      assertServe(others);
      lost.powerOn();
      await eventually(() => assertServe(servers));
      await sees(lost, ALL);
    });

  await mustRunOn(m3, 'reset', '--yes');
  assert.doesNotMatch(shell(m3, '/usr/sbin/nft list tables'), /troupe/);
};
