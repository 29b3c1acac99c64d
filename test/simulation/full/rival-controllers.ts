/**
 * Makes two hosts run the same controller at once. The store expires a lease early, as after a clock jump, and the host
 * notices only when the lease expires by its own clock. Meanwhile, pods of a Job terminate, and that host receives
 * their changes late.
 */
import { controllerType, namespaceShard } from '../../../runtime/snapshots/slots.js';
import { hosts as limits } from '../../../schemas/limits.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { hostOf } from '../../../runtime/snapshots/incarnation.js';
import type { FullUser } from './full-user.js';
import type { FullWorld } from './full-world.js';

const JOBS = '/apis/batch/v1/namespaces/default/jobs';
const NAME = 'sum-of-rivals';
const PODS = 8;
const APART_MS = 300;
/**
 * The first pod exits after the last one has started. From then on, neither controller creates pods for a Job without
 * completions.
 */
const LASTS_MS = (PODS + 1) * APART_MS;

export async function rivalControllers(cluster: FullWorld, user: FullUser, chance: SeededRandom): Promise<void> {
  await user.request('POST', JOBS, job());
  for (let parallelism = 2; parallelism <= PODS; parallelism++) {
    await cluster.sleep(APART_MS);
    await user.request('PATCH', `${JOBS}/${NAME}`, { spec: { parallelism } }, 'application/merge-patch+json');
  }
  await cluster.sleep(APART_MS * (2 + chance.next()));
  const slot = namespaceShard('default', cluster.server.layout!.current.controllerShards);
  const { token } = await cluster.server.truth.owner(controllerType('job-controller'), slot);
  if (!token) return;
  const host = hostOf(token.incarnation);
  cluster.faults.count('lease ends early', 'idle', host);
  cluster.faults.deceive(host, limits.leaseTtlMs, (1 + chance.next()) * APART_MS);
  await cluster.server.leases.release(token.incarnation);
  await cluster.sleep(LASTS_MS);
}

function job() {
  const containers = [{ name: 'main', image: 'demo:1', resources: { requests: { cpu: '1m', memory: '1Mi' } } }];
  const template = {
    metadata: { annotations: { 'simulated.troupe.dev/exit-after': `${LASTS_MS}ms` } },
    spec: { containers, restartPolicy: 'Never', terminationGracePeriodSeconds: 1 },
  };
  return { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: NAME }, spec: { parallelism: 1, template } };
}
