/** Faults that are injected into a lab while clients are running. */
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import type { Lab } from '../../../tools/lab/lab.js';
import type { LabMachine } from '../../../tools/lab/lab-machine.js';

/** Kills the machine's agent, which the machine's init shell restarts. Its networking child processes keep running. */
export function killAgent(machine: LabMachine): void {
  for (const pid of agentsOf(machine)) process.kill(pid, 'SIGKILL');
}

/** Kills the long-running `nft` process of the machine's agent. Returns false if there is none. */
export function killDriver(machine: LabMachine): boolean {
  const agents = agentsOf(machine);
  const drivers = processesWith(([program = '', flag]) => program.endsWith('nft') && flag === '-i');
  const own = drivers.filter((pid) => agents.includes(parentOf(pid)));
  for (const pid of own) process.kill(pid, 'SIGKILL');
  return own.length > 0;
}

const agentsOf = ({ directory }: LabMachine): number[] =>
  processesWith((words) => words.includes('node') && words.includes(`${directory}/node`));

const processesWith = (isMeant: (words: readonly string[]) => boolean): number[] =>
  globSync('/proc/[0-9]*/cmdline')
    .filter((file) => isMeant(textOf(file).split('\0')))
    .map((file) => Number(file.split('/')[2]));

const parentOf = (pid: number): number => Number(/^PPid:\s*(\d+)/m.exec(textOf(`/proc/${pid}/status`))?.[1]);

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return ''; // The process has already exited.
  }
}

/** Sets the machine's network link up or down. */
export function plug({ network }: Lab, { plan }: LabMachine, way: 'up' | 'down'): void {
  const line = ['-n', '-t', String(network.pid), 'busybox', 'ip', 'link', 'set', plan.name, way];
  const { status, stderr } = spawnSync('nsenter', line, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`failed to change the network link of ${plan.name}: ${stderr}`);
}

/** Returns the conntrack entries with this source port from all lab machines. */
export function connectionsFrom({ machines }: Lab, port: number): string {
  const seen = machines.flatMap(({ plan, pid = '' }) => {
    const line = ['-n', '-t', pid, 'grep', '-F', ` sport=${port} `, '/proc/net/nf_conntrack'];
    const { stdout } = spawnSync('nsenter', line, { encoding: 'utf8' });
    return stdout.split('\n').flatMap((text) => (text ? [`    ${plan.name}: ${text.replace(/\s+/g, ' ')}`] : []));
  });
  return seen.join('\n');
}
