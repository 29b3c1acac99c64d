/** Machines get new IP addresses: the only control-plane node, a worker, and one of three control-plane nodes. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { FleetDirectory } from '../../../../fleet/state/fleet-directory.js';
import { routerAddress } from '../../../../tools/lab/addresses.js';
import type { BareLab } from '../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { mustRunOn, parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import { runsPod } from '../../../harness/lab/clocks.js';
import {
  runClient,
  cutPower,
  sees,
  simulated,
  type Scenario,
  createThreeControlPlaneNodes,
  write,
} from '../../../harness/lab/scenario.js';

const ipIn = ({ pid }: LabMachine, words: string) =>
  execFileSync('nsenter', ['-n', '-t', pid!, 'ip', ...words.split(' ')]);

/** Adds the address of the machine's subnet that ends in `number`, and returns it. */
function addAddress(lab: BareLab, machine: LabMachine, number: number): string {
  const address = machine.plan.address.replace(/\d+$/, String(number));
  if (lab.isCloud) lab.assign(machine, address);
  ipIn(machine, `address add ${address}/${lab.isCloud ? 32 : 24} dev eth0`);
  return address;
}

/** Replaces all addresses of the machine, as a new DHCP lease does. Returns the new one. */
export function renumber(lab: BareLab, machine: LabMachine, number: number): string {
  ipIn(machine, '-4 address flush dev eth0');
  const address = addAddress(lab, machine, number);
  const { subnet } = machine.plan;
  if (subnet) ipIn(machine, `route add ${subnet.router}/32 dev eth0`);
  ipIn(machine, `route add default via ${subnet?.router ?? routerAddress}`);
  return address;
}

const logOf = (machine: LabMachine): string => readFileSync(machine.fileIn('var/lib/troupe-machine/run.log'), 'utf8');

export const newAddress: Scenario = async (lab, progress) => {
  const [m1, m2, m3] = lab.machines as [LabMachine, LabMachine, LabMachine];
  await mustRunOn(m2, 'join', parseJoinToken(await mustRunOn(m1, 'init', ...simulated)), ...simulated);
  await write(m1, 'before');
  const address = renumber(lab, m1, 11);
  await progress.step('backup without the address', () => mustRunOn(m1, 'backup', '/var/lib/cluster.backup'));
  const cause = /no longer has its IP address 10.250.1.1: .*change-address 10.250.1.11/;
  for (const command of ['machines', 'problems']) assert.match((await runOn(m1, command)).stderr, cause);
  await eventually(() => assert.match(logOf(m1), cause));
  assert.match((await runOn(m1, 'change-address', '10.250.1.12')).stderr, /is not an address of this machine/);
  assert.match((await runOn(m1, 'change-address', '--api-address', m2.plan.address)).stderr, /is not on the subnet/);
  const follow = ['change-address', address, '--node', 'm1'];
  assert.match((await runOn(m2, ...follow)).stderr, /has not moved yet/);

  const printed = await progress.step('change-address', () => mustRunOn(m1, 'change-address'));
  assert.ok(printed.includes(follow.join(' ')), printed);
  assert.match(await runClient(m1, 'get', 'configmaps', '-o', 'name'), /configmap\/before/);
  assert.equal(await mustRunOn(m1, 'change-address'), printed, 'it can be repeated');
  await mustRunOn(m2, ...follow);
  await runsPod(m1, 'm2-1', 'after-move');
  await mustRunOn(m1, 'certs');

  renumber(lab, m2, 12);
  await eventually(() => assert.match(logOf(m2), /address is now 10.250.2.12[^]*ready after/));
  await progress.step('the worker has a new address', () => runsPod(m1, 'm2-1', 'after-worker-move'));

  // If the old address still works during the change, a second control-plane node and the worker switch automatically.
  await mustRunOn(m3, 'join', parseJoinToken(await mustRunOn(m1, 'machines', 'token', '--control')), ...simulated);
  const planned = addAddress(lab, m1, 21);
  await progress.step('a planned move', () => mustRunOn(m1, 'change-address', planned));
  const stored = () => new FleetDirectory(m2.fileIn('etc/troupe/fleet.json')).read().controlMachines;
  // The worker polls the old address, and a failed poll is repeated only after several seconds.
  await eventually(() => assert.ok(stored().some(({ address }) => address === planned)));
  renumber(lab, m1, 21);
  await eventually(() => assert.match(logOf(m3), /MASTER 10.250.1.21:[^]*(Finished with success|Partial Resync)/));
  await eventually(() => runClient(m3, 'get', 'nodes'));
  await runsPod(m3, 'm2-1', 'after-planned-move');
  assert.doesNotMatch(readFileSync(m1.fileIn('var/lib/troupe-machine/machine/machine.log'), 'utf8'), /was removed/);
  await mustRunOn(m1, 'machines', 'remove', 'm3');
  await eventually(() =>
    assert.equal(
      stored()
        .map((one) => one.address)
        .join(),
      planned,
    ),
  );
};

export const newAddressOfThree: Scenario = async (lab, progress) => {
  const [m1, m2, m3] = lab.machines as [LabMachine, LabMachine, LabMachine];
  await createThreeControlPlaneNodes(lab, progress);
  await write(m1, 'before');
  renumber(lab, m1, 11);
  await progress.step('change-address', () => mustRunOn(m1, 'change-address'));
  await sees(m2, ['m1 control', 'm2 control', 'm3 control']);
  // Waits until the node has a full copy of the store.
  await eventually(() => mustRunOn(m2, 'machines', 'uncordon', 'm1'));
  cutPower(m2);
  let attempt = 0;
  await progress.step('m1 and m3 have a quorum', () => eventually(() => write(m1, `after-${attempt++}`)));
  assert.match((await runOn(m1, 'doctor')).stdout, /high availability: the cluster cannot tolerate another failure/);

  cutPower(m3);
  const address = renumber(lab, m1, 21);
  assert.match((await runOn(m1, 'change-address')).stderr, /no other control-plane node answers.*store recover/);
  await progress.step('store recover', () => mustRunOn(m1, 'store', 'recover', '--yes', '--address', address));
  await sees(m1, ['m1 control']);
  assert.match(await runClient(m1, 'get', 'configmaps', '-o', 'name'), /configmap\/before/);
};
