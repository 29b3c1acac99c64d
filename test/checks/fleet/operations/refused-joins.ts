/** A join that cannot work is refused, names the address and the port, and changes neither machine. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { findSystemExecutable } from '../../../../runtime/programs/find-executable.js';
import { sharedApiAddress, sharedStoreAddress } from '../../../../tools/lab/addresses.js';
import type { BareLab } from '../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { mustRunOn, parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import { assertRefused, shell } from '../../../harness/lab/machine-shell.js';
import { type Scenario, sees, simulated, write } from '../../../harness/lab/scenario.js';

/** Replaces the rules by which the network drops packets between machines. */
export function dropInNetwork({ network, isCloud }: BareLab, matches: readonly string[]): void {
  const table = `table ${isCloud ? 'ip' : 'bridge'} groups`;
  const rules = matches.map((match) => `${match} drop;`).join(' ');
  const input = `${table}\ndelete ${table}\n${table} { chain forward { type filter hook forward priority 0; ${rules} }; }\n`;
  execFileSync('nsenter', ['-n', '-t', String(network.pid), findSystemExecutable('nft')!, '-f', '-'], { input });
}

export const refusedJoins: Scenario = async (lab) => {
  const [m1, m2, m3, m4] = lab.machines as [LabMachine, LabMachine, LabMachine, LabMachine];
  const worker = parseJoinToken(await mustRunOn(m1, 'init', ...simulated));
  const token = parseJoinToken(await mustRunOn(m1, 'machines', 'token', '--control', '--uses', '2'));
  // Troupe opens the machines' own firewalls, so those must not fail the check.
  for (const machine of [m1, m2])
    shell(
      machine,
      'for rule in "-i lo" "-m conntrack --ctstate ESTABLISHED,RELATED"; do iptables -A INPUT $rule -j ACCEPT; done; iptables -P INPUT DROP',
    );
  const firewall = shell(m2, 'iptables -S');
  await eventually(() => assert.match(shell(m1, 'iptables -S'), /16443/));

  dropInNetwork(lab, [`ip daddr ${m2.plan.address} tcp dport 12380`]);
  await assertRefused(
    m2,
    /m1 cannot reach m2 at 10\.250\.2\.2, port 12380\/TCP \(etcd peers\)/,
    'join',
    token,
    ...simulated,
  );
  assert.equal(existsSync(m2.fileIn('etc/troupe')), false);
  assert.equal(shell(m2, 'iptables -S'), firewall);
  dropInNetwork(lab, []);
  await mustRunOn(m2, 'join', token, ...simulated);

  // The third node needs the second too, although it joins through the first.
  dropInNetwork(lab, [
    `ip saddr ${m3.plan.address} ip daddr ${m2.plan.address} tcp dport 16380`,
    `ip saddr ${m4.plan.address} tcp dport 14222`,
  ]);
  await Promise.all([
    assertRefused(m3, /m3 cannot reach m2 at 10\.250\.2\.2, port 16380\/TCP \(store\)/, 'join', token, ...simulated),
    assertRefused(m4, /m4 cannot reach m1 at 10\.250\.1\.1, port 14222\/TCP \(NATS\)/, 'join', worker, ...simulated),
  ]);
  await sees(m1, ['m1 control', 'm2 control']);
  await write(m2, 'after-refusals');

  dropInNetwork(lab, []);
  await mustRunOn(m3, 'join', token, ...simulated);
  await sees(m2, ['m1 control', 'm2 control', 'm3 control']);
};

/** The network has one subnet, but delivers packets only to the machines' own addresses. */
export const undeliveredVirtualIps: Scenario = async (lab) => {
  const [m1, m2] = lab.machines as [LabMachine, LabMachine];
  const both = `{ ${sharedStoreAddress}, ${sharedApiAddress} }`;
  dropInNetwork(lab, [`ip daddr ${both}`, `ip saddr ${both}`]);
  await mustRunOn(m1, 'init', '--store-address', sharedStoreAddress, '--api-address', sharedApiAddress, ...simulated);
  const token = parseJoinToken(await mustRunOn(m1, 'machines', 'token', '--control'));
  const { code, stderr } = await runOn(m2, 'join', token, ...simulated);
  assert.match(stderr, /m1 cannot reach the virtual IP 10\.250\.0\.100 \(--store-address\) on m2/);
  assert.match(stderr, /m2 cannot reach the virtual IP 10\.250\.0\.101 \(--api-address\) on m1/);
  assert.equal(code, 1);
  assert.equal(existsSync(m2.fileIn('etc/troupe')), false);
  await write(m1, 'after-refusal');
  for (const machine of [m1, m2]) assert.doesNotMatch(shell(machine, 'busybox ip address'), /10\.250\.0\.10[01]/);

  dropInNetwork(lab, []);
  await mustRunOn(m2, 'join', token, ...simulated);
  await sees(m1, ['m1 control', 'm2 control']);
};
