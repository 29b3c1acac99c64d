/** What may happen to a whole machine of a lab, and how one sees that all three are well again. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { BareLab } from '../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../tools/lab/lab-machine.js';
import { freeze } from '../harness/freeze.js';

export interface MachineFault {
  readonly name: string;
  /** Resolves when it is over, and the machine goes on or begins anew. */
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
      cable(lab, machine, 'master', 'lab');
    },
  },
];

/** Some programs live for a moment only. */
function ifThere(signal: () => void): void {
  try {
    signal();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

/** All that descend from a machine's first process. */
function programsOf(first: number): readonly number[] {
  const parents = new Map(
    readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? [[Number(name), parentOf(name)]] : [])),
  );
  const isWithin = (pid: number | undefined): boolean =>
    pid !== undefined && pid > 1 && (pid === first || isWithin(parents.get(pid)));
  return [...parents.keys()].filter((pid) => pid !== first && isWithin(pid));
}

/** 0 for a process that has just ended. */
function parentOf(pid: string): number {
  try {
    return Number(/.*\) \S+ (\d+)/s.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1]);
  } catch {
    return 0;
  }
}

/** At the switch: the machine itself sees nothing of it. */
function cable({ network }: BareLab, { plan }: LabMachine, ...to: readonly string[]): void {
  const line = [`--net=/proc/${network.pid}/ns/net`, 'ip', 'link', 'set', plan.name, ...to];
  const { status, stderr } = spawnSync('nsenter', line, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`failed to change the network link of ${plan.name}: ${stderr}`);
}

const WELL_WITHIN_MS = 120_000;
/** Prints what the machine's Redis says of its copies. */
const COPIES = `
own=/var/lib/troupe-machine/redis
REDISCLI_AUTH=$(cat /etc/troupe/redis-admin.password) redis-cli --no-auth-warning --user troupe.admin \
  --tls --cacert $own/ca.crt -p 16379 info replication`;

/** Until the store's master is copied by both others: whoever loses a machine before has lost two. Answers the machine that has it. */
export async function wellAgain(machines: readonly LabMachine[]): Promise<LabMachine> {
  for (const endMs = Date.now() + WELL_WITHIN_MS; Date.now() < endMs; await pause(500)) {
    const reports = machines.map(({ pid }) => {
      const line = ['-a', '-t', pid ?? '', 'sh', '-c', COPIES];
      return pid === undefined ? '' : spawnSync('nsenter', line, { encoding: 'utf8', timeout: 5_000 }).stdout;
    });
    const copies = (report: string) => report.match(/^slave\d+:.*state=online,offset=[1-9]\d*,lag=[01]\r?$/gm) ?? [];
    const at = reports.findIndex(
      (report) => /role:master/.test(report) && copies(report).length === machines.length - 1,
    );
    if (at >= 0) return machines[at]!;
  }
  throw new Error(`the Redis replicas are not in sync after ${WELL_WITHIN_MS / 1_000} s`);
}
