/** Rolls out pods of about 5 kB in 100 namespaces. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Deployment } from '../../schemas/meta/object.js';
import { deployment } from '../benchmarks/rollout.js';
import type { H2Connection } from '../load/h2-connection.js';
import { answerOf, post } from '../load/request.js';

export const NAMESPACES = Array.from({ length: 100 }, (_, index) => `team-${index}`);
const POLL_MS = 250;
const ROLLOUT_MAX_MS = 3_600_000;

export async function createNamespaces(connection: H2Connection): Promise<void> {
  for (const name of NAMESPACES) await post(connection, '/api/v1/namespaces', { metadata: { name } });
}

/** Creates a Deployment in each namespace, and resolves when all of their pods are ready. */
export async function rollOut(connection: H2Connection, name: string, replicas: number): Promise<void> {
  const body = deployment(name, replicas);
  await Promise.all(NAMESPACES.map((own) => post(connection, `/apis/apps/v1/namespaces/${own}/deployments`, body)));
  for (const endMs = performance.now() + ROLLOUT_MAX_MS; performance.now() < endMs; await pause(POLL_MS)) {
    const list = await answerOf(connection, `/apis/apps/v1/deployments?labelSelector=app%3D${name}`);
    if ((list as { items: Deployment[] }).items.every(({ status }) => status?.readyReplicas === replicas)) return;
  }
  throw new Error(`the rollout of ${name} did not finish`);
}
