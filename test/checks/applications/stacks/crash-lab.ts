/** Kills all of Troupe in a lab, while its containers keep running. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { isReadyNotification } from '../../../../server/process/readiness.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import type { Lab } from '../../../../tools/lab/lab.js';
import { waitFor } from '../../../harness/deadlines.js';
import { killAgent } from '../../../harness/lab/lab-faults.js';

const startsOf = ({ directory }: LabMachine): number =>
  readFileSync(path.join(directory, 'ready'), 'utf8').split('\n').filter(isReadyNotification).length;

/** Kills the agents and the whole control plane, including Redis and NATS. Resolves when each is ready again. */
export async function crashLab({ controlPlane, machines, network }: Lab): Promise<void> {
  const before = new Map([controlPlane, ...machines].map((machine) => [machine, startsOf(machine)]));
  process.kill(Number(controlPlane.pid), 'SIGKILL');
  for (const machine of machines) killAgent(machine);
  await waitFor(() => controlPlane.pid === undefined, 'the control plane to stop');
  controlPlane.powerOn();
  await waitFor(() => controlPlane.pid, 'the control plane to boot');
  // Unlike a real machine, it has a new MAC address now, which its neighbors would take half a minute to notice.
  const flush = (pid: string | number | undefined, device: string) =>
    execFileSync('nsenter', [`--net=/proc/${pid}/ns/net`, 'busybox', 'ip', 'neigh', 'flush', 'dev', device]);
  flush(network.pid, 'lab');
  for (const { pid } of machines) flush(pid, 'eth0');
  for (const [machine, starts] of before)
    await waitFor(() => startsOf(machine) > starts, `Troupe to start again on ${machine.plan.name}`);
}
