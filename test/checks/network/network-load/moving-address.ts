/** Probes a load balancer address from outside the cluster while the node that holds it is partitioned. */
import { spawnSync } from 'node:child_process';
import type { Lab } from '../../../../tools/lab/lab.js';
import { type KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { until } from '../../../harness/deadlines.js';
import { plug } from '../../../harness/lab/lab-faults.js';

export interface Move {
  /** How long the address was unavailable. */
  readonly awayMs: number;
  /** True if the partitioned node still held the address while another node answered. */
  readonly hadTwo: boolean;
  /** The node that holds the address now, according to the Service's status. */
  readonly now: string;
}

const DEADLINE_MS = 90_000;

/** First changes the Service `web` to type LoadBalancer. */
export async function movingAddress(lab: Lab, k: KubectlSession): Promise<Move> {
  await k.ok(['patch', 'service', 'web', '-p', '{"spec":{"type":"LoadBalancer"}}']);
  const { loadBalancer, conditions } = await until(
    async () => (await k.get('service web')).status,
    ({ conditions: said }) => said?.length > 0,
  );
  const { ip } = loadBalancer.ingress[0];
  const owner = lab.machines.find(({ plan }) => plan.name === conditions[0].message)!;
  const inside = (pid: string, ...line: readonly string[]) =>
    spawnSync('nsenter', ['-n', '-t', pid, ...line], { encoding: 'utf8' }).stdout;
  // Probe from the control-plane machine, which is not a node and has no Service rules.
  const answers = async () => inside(lab.controlPlane.pid!, 'busybox', 'nc', '-w', '1', ip, '80').startsWith('web-');
  const toAnswer = () => until(answers, Boolean, DEADLINE_MS);
  await toAnswer();
  plug(lab, owner, 'down');
  const cutAt = Date.now();
  await until(answers, (exists) => !exists);
  await toAnswer();
  const awayMs = Date.now() - cutAt;
  const hadTwo = inside(owner.pid!, 'ip', 'address', 'show').includes(` ${ip}/`);
  const now = (await k.get('service web')).status.conditions[0].message;
  plug(lab, owner, 'up');
  return { awayMs, hadTwo, now };
}
