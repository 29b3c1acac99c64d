import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { debianRoot } from '../../../../harness/platforms/debian-root.js';
import { runFleet, runSingleNode, startMachines } from '../firewalls/behind-firewalls.js';
import { type FirewalledMachine, iptablesRules, mountRoot, runScript } from '../firewalls/firewalled-machine.js';
import type { Platform, PlatformContext } from '../../../../harness/platforms/platform.js';

/** The smallest usable firewall, and the FORWARD policy that Docker sets on most machines. */
const DROP = `iptables -A INPUT -i lo -j ACCEPT
  iptables -A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
  iptables -P INPUT DROP; iptables -P FORWARD DROP`;

/** Starts the machine's dockerd again with the same arguments. */
const restartDocker = ({ directory }: LabMachine): string => `pid=$(cat ${directory}/docker.pid)
  cp /proc/$pid/cmdline /run/dockerd-command; kill $pid
  while [ -e ${directory}/docker.pid ]; do sleep 0.2; done
  xargs -0 env < /run/dockerd-command >> ${directory}/log 2>&1 &
  until iptables -C FORWARD -j DOCKER-USER 2> /dev/null; do sleep 0.2; done`;

async function enableUfw(machine: LabMachine, context: PlatformContext): Promise<FirewalledMachine> {
  const { progress } = context;
  const root = await debianRoot({ suite: 'bookworm', packages: ['ufw'], configure: true }, progress);
  const run = await mountRoot(machine, root);
  await progress.step(`Enabling ufw on ${machine.plan.name}`, () => run('ufw logging off; ufw --force enable'));
  context.note((await run('ufw version')).split('\n', 1)[0]!);
  return {
    machine,
    configuration: async () => (await run('ufw status')) + (await iptablesRules(machine)),
    reload: () => run('ufw reload'),
    deny: (port) => run(`ufw reject ${port}/tcp`).then(() => () => run(`ufw delete reject ${port}/tcp`)),
  };
}

async function dropInput(machine: LabMachine): Promise<FirewalledMachine> {
  const run = (script: string) => runScript(machine, script);
  await run(DROP);
  const rule = (port: number) => `INPUT -p tcp --dport ${port} -j REJECT`;
  return {
    machine,
    configuration: () => iptablesRules(machine),
    reload: () => run('iptables-save > /run/rules; iptables-restore /run/rules'),
    deny: (port) => run(`iptables -I ${rule(port)}`).then(() => () => run(`iptables -D ${rule(port)}`)),
  };
}

export const platform: Platform = {
  summary: 'An INPUT policy of DROP on one machine, and on two with ufw',
  async run(context) {
    const lab = await startMachines(context);
    const [ufw, plain] = [await enableUfw(lab.machines[0]!, context), await dropInput(lab.machines[1]!)];
    await runSingleNode(lab, plain, context, async (exposure) => {
      const disturbances = {
        'iptables -F': `iptables -F; ${DROP}`,
        'nft flush ruleset, without the addresses and routes of lo': `nft flush ruleset; ${DROP}
          ip -4 address flush dev lo to 10.0.0.0/8; ip route flush dev lo; echo 0 > /proc/sys/net/ipv4/ip_forward`,
        'a restart of Docker': restartDocker(plain.machine),
      };
      for (const [what, script] of Object.entries(disturbances))
        await context.progress.step(`Recovering from ${what}`, () =>
          runScript(plain.machine, script).then(() => exposure.assertOpen()),
        );
    });
    await runFleet(lab, [ufw, plain], context);
  },
};
