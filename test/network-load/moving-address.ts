/** The address of a load balancer, asked from outside of the cluster while the machine that has it is cut off. */
import { spawnSync } from 'node:child_process';
import type { Lab } from '../../tools/lab/lab.js';
import { type KubectlSession, until } from '../harness/kubectl-session.js';
import { plug } from './faults.js';

export interface Move {
  /** How long nobody answered. */
  readonly awayMs: number;
  /** Of one machine, while another one answered. */
  readonly hadTwo: boolean;
  /** Who answers now, as the Service says. */
  readonly now: string;
}

const DEADLINE_MS = 90_000;

/** The Service `web` gets an address first. */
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
  // No node: it has no rules that lead there.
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
