import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { until } from '../../../../harness/deadlines.js';
import { type DebianRoot, debianRoot } from '../../../../harness/platforms/debian-root.js';
import { runFleet, runSingleNode, startMachines } from '../firewalls/behind-firewalls.js';
import { type FirewalledMachine, iptablesRules, mountRoot } from '../firewalls/firewalled-machine.js';
import type { Platform, PlatformContext } from '../../../../harness/platforms/platform.js';

async function startFirewalld(
  machine: LabMachine,
  suite: DebianRoot['suite'],
  context: PlatformContext,
): Promise<FirewalledMachine> {
  const { progress } = context;
  const root = await debianRoot({ suite, packages: ['firewalld', 'dbus'], configure: true }, progress);
  const run = await mountRoot(machine, root, ['firewalld']);
  await progress.step(`Starting firewalld on ${machine.plan.name}`, async () => {
    await run('mkdir /run/dbus; dbus-daemon --system --fork; firewalld --nofork > /run/firewalld.log 2>&1 &');
    await until(() => run('firewall-cmd --state').catch(() => ''), Boolean, 120_000);
  });
  context.note(`firewalld ${(await run('firewall-cmd --version')).trim()}`);
  // Troupe's reloads must not discard a port that the administrator has opened only at run time.
  const openAtRuntime = 'firewall-cmd --add-port=2222/tcp';
  await run(openAtRuntime);
  const files = 'find /etc/firewalld -type f | sort | xargs sha1sum';
  return {
    machine,
    configuration: async () =>
      (await run(`firewall-cmd --list-all-zones; firewall-cmd --list-all-policies; ${files}`)) +
      (await iptablesRules(machine)),
    reload: () => run(`firewall-cmd --reload; ${openAtRuntime}`),
    async deny(port) {
      const rule = `'rule port port="${port}" protocol="tcp" reject'`;
      await run(`firewall-cmd --add-rich-rule ${rule}`);
      return () => run(`firewall-cmd --remove-rich-rule ${rule}`);
    },
  };
}

export const platform: Platform = {
  summary: 'firewalld with its default zone, on one machine and on two',
  async run(context) {
    const lab = await startMachines(context);
    const newest = await startFirewalld(lab.machines[0]!, 'sid', context);
    const older = await startFirewalld(lab.machines[1]!, 'bookworm', context);
    await runSingleNode(lab, newest, context, async () => {});
    await runFleet(lab, [newest, older], context);
  },
};
