/** Starts and removes pods of real containers. It runs in the network of their server, which nobody else reaches. */
import { answerParent } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import { H2Connection } from './h2-connection.js';
import { PodCounter } from './pod-counter.js';
import { post, remove } from './request.js';

/** Answered with the ms until `to` pods run. */
export interface PodsRun {
  readonly target: Target;
  readonly image: string;
  /** So many are there now. */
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

/** As most pods, it has requests and its account's token. With a grace period it is gone only when its containers are. */
function podOf(name: string, image: string) {
  const resources = { requests: { cpu: '5m', memory: '8Mi' } };
  const containers = [{ name: 'main', image, imagePullPolicy: 'Never', resources }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { terminationGracePeriodSeconds: 1, containers } };
}
