/** Faults that affect a whole lab machine, and a check that all three control-plane nodes have recovered. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { BareLab } from '../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { freeze } from '../../../harness/freeze.js';

export interface MachineFault {
  readonly name: string;
  /** Resolves when the fault is over and the machine resumes or reboots. */
  strike(lab: BareLab, machine: LabMachine, ms: number): Promise<void>;
}

export const machineFaults: readonly MachineFault[] = [
  {
    name: 'killed',
    async strike(lab, machine, ms) {
      process.kill(Number(machine.pid), 'SIGKILL');
      await pause(ms);
      lab.powerOn();
    },
  },
  {
    name: 'frozen',
    async strike(_lab, machine, ms) {
      const programs = programsOf(Number(machine.pid));
      for (const pid of programs) ifThere(() => freeze(pid));
      await pause(ms);
      for (const pid of programs) ifThere(() => process.kill(pid, 'SIGCONT'));
    },
  },
  {
    name: 'cut off',
    async strike(lab, machine, ms) {
      cable(lab, machine, 'nomaster');
      await pause(ms);
      cable(lab, machine, 'master', machine.plan.subnet?.bridge ?? 'lab');
    },
  },
];

/** Ignores processes that have already exited. */
function ifThere(signal: () => void): void {
  try {
    signal();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

/** Returns all descendants of a machine's init process. */
function programsOf(first: number): readonly number[] {
  const parents = new Map(
    readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? [[Number(name), parentOf(name)]] : [])),
  );
  const isWithin = (pid: number | undefined): boolean =>
    pid !== undefined && pid > 1 && (pid === first || isWithin(parents.get(pid)));
  return [...parents.keys()].filter((pid) => pid !== first && isWithin(pid));
}

/** Returns 0 if the process has just exited. */
function parentOf(pid: string): number {
  try {
    return Number(/.*\) \S+ (\d+)/s.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1]);
  } catch {
    return 0;
  }
}

/** Changes the link on the bridge side, so that the machine itself does not notice. */
function cable({ network }: BareLab, { plan }: LabMachine, ...to: readonly string[]): void {
  const line = [`--net=/proc/${network.pid}/ns/net`, 'ip', 'link', 'set', plan.name, ...to];
  const { status, stderr } = spawnSync('nsenter', line, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`failed to change the network link of ${plan.name}: ${stderr}`);
}

const WELL_WITHIN_MS = 120_000;
/** Prints the replication status of the machine's Redis. */
const COPIES = `
own=/var/lib/troupe-machine/redis
REDISCLI_AUTH=$(cat /etc/troupe/redis-admin.password) redis-cli --no-auth-warning --user troupe.admin \
  --tls --cacert $own/ca.crt -p 16379 info replication`;

/**
 * Waits until both replicas are in sync with the Redis primary, and returns the primary's machine. A fault before then
 * would amount to losing two machines.
 */
export async function wellAgain(machines: readonly LabMachine[]): Promise<LabMachine> {
  const findPrimary = (): LabMachine => {
    const reports = machines.map(({ pid }) => {
      const line = ['-a', '-t', pid ?? '', 'sh', '-c', COPIES];
      return pid === undefined ? '' : spawnSync('nsenter', line, { encoding: 'utf8', timeout: 5_000 }).stdout;
    });
    const copies = (report: string) => report.match(/^slave\d+:.*state=online,offset=[1-9]\d*,lag=[01]\r?$/gm) ?? [];
    const at = reports.findIndex(
      (report) => /role:master/.test(report) && copies(report).length === machines.length - 1,
    );
    if (at < 0) throw new Error('the Redis replicas are not in sync');
    return machines[at]!;
  };
  return eventually(findPrimary, { withinMs: WELL_WITHIN_MS, everyMs: 500 });
}
