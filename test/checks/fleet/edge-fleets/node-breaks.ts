/** The ways in which a site's node can break. Each returns the function that repairs the node. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { BareLab } from '../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { reboot } from '../../../harness/lab/reboot.js';
import { cutPower } from '../../../harness/lab/scenario.js';
import { pidOf } from './machine-memory.js';

export type Break = (machine: LabMachine, lab: BareLab) => () => Promise<void> | void;

const FILLER = '/var/lib/filler';

const runIn = ({ pid }: LabMachine, script: string): unknown =>
  spawnSync('nsenter', ['-a', '-t', pid!, 'sh', '-c', script]);

function setCable({ plan }: LabMachine, { network }: BareLab, state: 'up' | 'down'): void {
  execFileSync('nsenter', ['-n', '-t', String(network.pid), 'busybox', 'ip', 'link', 'set', plan.name, state]);
}

/** Includes the processes of containers, which descend from the machine's first process. */
function descendantsOf(pid: string): string[] {
  try {
    const threads = readdirSync(`/proc/${pid}/task`);
    const children = threads.flatMap((id) => readFileSync(`/proc/${pid}/task/${id}/children`, 'utf8').split(' '));
    return children.filter(Boolean).flatMap((child) => [child, ...descendantsOf(child)]);
  } catch {
    return []; // It has exited.
  }
}

export const nodeBreaks = {
  power(machine) {
    cutPower(machine);
    return () => machine.powerOn();
  },
  cable(machine, lab) {
    setCable(machine, lab, 'down');
    return () => setCable(machine, lab, 'up');
  },
  /** Like `systemctl stop docker`, which also stops the containers. */
  engine(machine) {
    runIn(machine, `kill ${Number(readFileSync(path.join(machine.directory, 'docker.pid'), 'utf8'))}`);
    return () => reboot([machine]);
  },
  agent(machine) {
    const supervisor = pidOf(machine, 'run');
    process.kill(supervisor, 'SIGSTOP');
    process.kill(pidOf(machine, 'node'), 'SIGKILL');
    return () => void process.kill(supervisor, 'SIGCONT');
  },
  /** Only the kernel still answers. */
  frozen(machine) {
    const processes = descendantsOf(machine.pid!);
    spawnSync('kill', ['-STOP', ...processes]);
    return () => void spawnSync('kill', ['-CONT', ...processes]);
  },
  /** Fills the agent's disk. The repair restarts the agent, which would otherwise report DiskPressure for five minutes. */
  disk(machine) {
    runIn(machine, `cat /dev/zero > ${FILLER}`);
    return () => {
      runIn(machine, `rm ${FILLER}`);
      process.kill(pidOf(machine, 'node'), 'SIGKILL');
    };
  },
} satisfies Record<string, Break>;

/** Gives each machine a small disk for /var/lib (machine.sh). */
export function attachSmallDisks(machines: readonly LabMachine[]): Promise<void> {
  return reboot(machines, () => {
    for (const { directory } of machines)
      execFileSync('/usr/sbin/mkfs.ext4', ['-q', '-m', '0', path.join(directory, 'disk.img'), '800M']);
  });
}
