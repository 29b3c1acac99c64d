/**
 * Creates and deletes pods with real containers. Runs in the server's network namespace, which is unreachable from
 * outside.
 */
import { answerParent } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import { H2Connection } from './h2-connection.js';
import { PodCounter } from './pod-counter.js';
import { post, remove } from './request.js';

/** The reply is the time in ms until `to` pods are running. */
export interface PodsRun {
  readonly target: Target;
  readonly image: string;
  /** The current number of pods. */
  readonly from: number;
  readonly to: number;
}

const pods = '/api/v1/namespaces/default/pods';
let opened: { connection: H2Connection; counter: PodCounter } | undefined;

answerParent(async ({ target, image, from, to }: PodsRun) => {
  const connection = opened?.connection ?? (await H2Connection.open(target));
  opened ??= { connection, counter: new PodCounter(connection) };
  await opened.counter.until(from);
  const names = Array.from({ length: Math.abs(to - from) }, (_, i) => `pod-${Math.min(from, to) + i}`);
  const change = (name: string) =>
    to > from ? post(connection, pods, podOf(name, image)) : remove(connection, `${pods}/${name}`);
  const startedAt = performance.now();
  await Promise.all(names.map(change));
  await opened.counter.until(to);
  return performance.now() - startedAt;
});

/**
 * Like most pods, this one has resource requests and a service account token. With a grace period, the pod is deleted
 * only after its containers have stopped.
 */
function podOf(name: string, image: string) {
  const resources = { requests: { cpu: '5m', memory: '8Mi' } };
  const containers = [{ name: 'main', image, imagePullPolicy: 'Never', resources }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { terminationGracePeriodSeconds: 1, containers } };
}
