/** A node's firewall rules with the real iptables. */
import assert from 'node:assert/strict';
import { findFirewallProblems } from '../../../node-agent/network/firewall/firewall-problems.js';
import { removeFirewallRules } from '../../../node-agent/network/firewall/host-firewall.js';
import { NodeFirewall, nodeOwner } from '../../../node-agent/network/firewall/node-firewall.js';
import type { NodeNeeds } from '../../../node-agent/network/firewall/node-rules.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { until } from '../deadlines.js';
import { ManualClock } from '../stage/manual-clock.js';
import { dataDirectory, type Scenarios, shell } from './shell.js';

const clusterId = 'firewall';
const clock = new ManualClock();
const PODS = '10.200.4.0/22';
const needs: NodeNeeds = {
  pods: [PODS],
  dns: '10.96.0.10',
  api: { address: '10.200.4.1', port: 6443 },
  frontends: [{ address: '192.0.2.1', protocol: 'TCP', port: 30_080 }],
};
const DROP = 'iptables -P INPUT DROP; iptables -P FORWARD DROP';
const DOCKER = 'iptables -N DOCKER-USER || :; iptables -A DOCKER-USER -j RETURN; iptables -I FORWARD -j DOCKER-USER';

const open = () => NodeFirewall.open({ dataDirectory, clusterId, clock, logger: silentLogger });
const listed = () => shell('iptables -S');
const causes = async () => (await findFirewallProblems(dataDirectory, clusterId)).map(({ cause }) => cause);

async function afterCheck(isExpected: (rules: string) => boolean): Promise<void> {
  await until(() => clock.advance(30_000).then(listed), isExpected);
}

export const firewallScenarios: Scenarios = {
  async restore() {
    const firewall = await open();
    await firewall.update(needs);
    assert.doesNotMatch(listed(), /TROUPE/, 'a machine without a firewall gets no rules');
    shell(`${DROP}; ${DOCKER}`);
    await afterCheck((rules) => /^-A DOCKER-USER -j TROUPE/m.test(rules));
    const complete = listed();
    shell('iptables -F');
    await afterCheck((rules) => /^-A FORWARD -j TROUPE/m.test(rules) && rules.includes(`-s ${PODS} -m comment`));
    shell(`nft flush ruleset; ${DROP}; ${DOCKER}`);
    await afterCheck((rules) => rules === complete);
  },

  async restart() {
    shell(DROP);
    const first = await open();
    await first.update(needs);
    await first.stop();
    const complete = listed();
    const second = await open();
    await second.update({ pods: [PODS] });
    assert.equal(listed(), complete);
    await second.update({ frontends: [] });
    assert.deepEqual([complete.includes('30080'), listed().includes('30080')], [true, false]);
  },

  async remove() {
    shell(`${DROP}; ${DOCKER}; iptables -A INPUT -p tcp --dport 22 -j ACCEPT`);
    const [before, owner] = [listed(), nodeOwner(clusterId)];
    const released = `iptables -I DOCKER-USER -s ${PODS} -j ACCEPT; iptables -I FORWARD -d ${PODS} -j ACCEPT
      iptables -I DOCKER-USER -i wg-${owner.mark} -j ACCEPT; ip6tables -I FORWARD -o wg-${owner.mark} -j ACCEPT
      iptables -I INPUT -d ${needs.dns}/32 -p udp -m udp --dport 53 -j ACCEPT`;
    shell(released);
    const firewall = await open();
    await firewall.update(needs);
    await firewall.stop();
    assert.equal(listed().replaceAll(/.*TROUPE.*\n/g, ''), before);
    shell(released);
    await removeFirewallRules(owner, needs);
    assert.equal(listed(), before);
    assert.doesNotMatch(shell('ip6tables -S'), /wg-/);
  },

  async problems() {
    shell(DROP);
    const firewall = await open();
    await firewall.update({ ...needs, ipvs: '10.96.0.0/12' });
    await firewall.stop();
    assert.deepEqual(await causes(), []);
    const faults = [
      [`iptables -I FORWARD -s 10.0.0.0/8 -j DROP`, 'the iptables rule "FORWARD -s 10.0.0.0/8 -j DROP" blocks pods'],
      [
        'iptables -P OUTPUT DROP',
        'the iptables chain OUTPUT has the policy DROP, which keeps this machine from reaching pods',
      ],
      [
        "nft 'add table inet own; add chain inet own in { type filter hook input priority 0; policy drop; }'",
        'the nftables chain "inet own in" has the policy drop',
      ],
    ];
    for (const [fault, cause] of faults) {
      shell(fault!);
      const problems = await findFirewallProblems(dataDirectory, clusterId);
      assert.deepEqual(await causes(), [cause]);
      shell(problems[0]!.fix.split('`')[1]!);
      assert.deepEqual(await causes(), []);
    }
    shell('iptables -F INPUT');
    assert.deepEqual(await causes(), [
      "the iptables chain INPUT (policy DROP) lacks Troupe's rules for pods, DNS, API, Services",
    ]);
  },
};
