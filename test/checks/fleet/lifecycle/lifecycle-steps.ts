/**
 * Lifecycle steps for a cluster of three control-plane nodes and one worker. Each step ends with the same four nodes,
 * so the steps can run in any order.
 */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { rmSync } from 'node:fs';
import { ensureFleetCertificates } from '../../../../fleet/state/fleet-ca.js';
import { FleetDirectory } from '../../../../fleet/state/fleet-directory.js';
import type { BareLab } from '../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { until } from '../../../harness/deadlines.js';
import { mustRunOn, parseJoinToken, runOn, runVersionOn } from '../../../harness/lab/machine-commands.js';
import { root } from '../../../harness/source-rules.js';
import type { SeededRandom } from '../../../../simulator/world/seeded-random.js';
import type { LifecycleClients } from './lifecycle-clients.js';
import { type MachineFault, machineFaults, wellAgain } from './machine-faults.js';
import { shuffled } from './shuffled.js';

export interface Cluster {
  readonly lab: BareLab;
  readonly control: readonly LabMachine[];
  readonly agent: LabMachine;
  /** Flags for `join` and `restore`. */
  readonly runtime: readonly string[];
  /** The directory of a newer version. */
  readonly next: string;
}

export interface LifecycleStep {
  readonly name: string;
  /** Whether every request must succeed during the step. */
  readonly failsNoRequest?: boolean;
  take(clients: LifecycleClients): Promise<void>;
}

/** Long enough for everything to fail over, and shorter than the node grace period. */
const FAULT_MIN_MS = 6_000;
const FAULT_MAX_MS = 12_000;
const BACK_WITHIN_MS = 120_000;
const DAY_MS = 86_400_000;
const BACKUP = 'var/lib/life.backup';

/** The seed determines the order of the steps, the affected machines and the fault durations. */
export function stepsOf(cluster: Cluster, random: SeededRandom): readonly LifecycleStep[] {
  const some = () => shuffled(cluster.control, random);
  const faults = shuffled(machineFaults, random);
  const struck = (who: string, find: () => Promise<LabMachine>, fault: MachineFault): LifecycleStep => {
    const ms = FAULT_MIN_MS + random.next() * (FAULT_MAX_MS - FAULT_MIN_MS);
    const name = `${who} ${fault.name} for ${(ms / 1_000).toFixed(1)} s`;
    return { name, take: async () => fault.strike(cluster.lab, await find(), ms) };
  };
  const steps = [
    ...some().map((machine, i) => struck(machine.plan.name, async () => machine, faults[i % faults.length]!)),
    // Writes are most at risk when the primary resumes after a freeze, or is partitioned together with some clients.
    ...faults
      .filter(({ name }) => name !== 'killed')
      .map((one) => struck('the master', () => wellAgain(cluster.control), one)),
    upgradeAndBack(cluster, some()),
    agedCertificate(cluster, some()[0]!, random.next() < 0.5 ? 335 : 395),
    restored(cluster, some()),
    replaced(cluster, some()),
  ];
  return shuffled(steps, random);
}

const namesOf = (machines: readonly LabMachine[]): string => machines.map(({ plan }) => plan.name).join(', ');

function upgradeAndBack({ agent, next }: Cluster, order: readonly LabMachine[]): LifecycleStep {
  const machines = [...order, agent];
  return {
    name: `upgrade of ${namesOf(machines)}, and back`,
    failsNoRequest: true,
    async take() {
      for (const machine of machines) {
        const { code, stderr } = await runVersionOn(next, machine, 'upgrade');
        assert.equal(code, 0, stderr);
      }
      for (const machine of machines.toReversed()) await mustRunOn(machine, 'upgrade', 'back');
    },
  };
}

/** One upgrade of all machines, in a random order. Even rounds go to the newer build, odd ones to the first again. */
export function fleetUpgrade({ control, agent, next }: Cluster, random: SeededRandom, round: number): LifecycleStep {
  const machines = [...shuffled(control, random), agent];
  return {
    name: `upgrade of ${namesOf(machines)}`,
    failsNoRequest: true,
    async take() {
      for (const machine of machines) {
        const { code, stdout, stderr } = await runVersionOn(round % 2 === 0 ? next : root, machine, 'upgrade');
        assert.equal(code, 0, stderr);
        assert.doesNotMatch(stdout, /already runs/);
      }
    },
  };
}

/**
 * The clocks of NATS and etcd cannot be advanced, so the machine's certificate is backdated while the machine is off.
 */
function agedCertificate({ lab }: Cluster, machine: LabMachine, days: number): LifecycleStep {
  return {
    name: `${machine.plan.name} starts with a certificate of ${days} days ago`,
    async take() {
      process.kill(Number(machine.pid), 'SIGKILL');
      await until(
        async () => machine.pid,
        (pid) => pid === undefined,
      );
      const folder = new FleetDirectory(machine.fileIn('etc/troupe/fleet.json'));
      rmSync(folder.path('certificate'));
      ensureFleetCertificates(folder, folder.read(), {
        clock: { now: () => Date.now() - days * DAY_MS },
        random: new SystemRandom(),
      });
      assert.ok(Date.parse(new X509Certificate(folder.secret('certificate')).validTo) < Date.now() + 31 * DAY_MS);
      lab.powerOn();
      // `troupe certs` checks the certificates of all servers, and fails if one expires within 30 days.
      await until(
        () => runOn(machine, 'certs'),
        ({ code }) => code === 0,
        BACK_WITHIN_MS,
      );
    },
  };
}

/** The worker must reconnect on its own. */
function restored({ runtime }: Cluster, machines: readonly LabMachine[]): LifecycleStep {
  const [first, ...others] = machines as [LabMachine, ...LabMachine[]];
  return {
    name: `backup, reset of all three, restore on ${first.plan.name}`,
    async take(clients) {
      const saved = clients.acknowledged();
      await mustRunOn(first, 'backup', `/${BACKUP}`);
      for (const machine of machines) await mustRunOn(machine, 'reset', '--yes');
      await mustRunOn(first, 'restore', `/${BACKUP}`, ...runtime);
      rmSync(first.fileIn(BACKUP));
      // Clients know only the virtual IP, which is unassigned until the third control-plane node joins.
      clients.expectOnly(saved);
      const token = parseJoinToken(await mustRunOn(first, 'machines', 'token', '--control', '--uses', '2'));
      for (const machine of others) await mustRunOn(machine, 'join', token, ...runtime);
    },
  };
}

function replaced({ runtime }: Cluster, machines: readonly LabMachine[]): LifecycleStep {
  const [lost, other] = machines as [LabMachine, LabMachine];
  return {
    name: `${lost.plan.name} replaced by an empty one`,
    async take() {
      const token = parseJoinToken(await mustRunOn(other, 'machines', 'replace', lost.plan.name));
      await mustRunOn(lost, 'reset', '--yes');
      await mustRunOn(lost, 'join', token, ...runtime);
    },
  };
}
