/** Waits for an extension's pods, and explains why they do not start. */
import { text as readText } from 'node:stream/consumers';
import { assessWorkload, findPodRejection } from '../../../health/workload-health.js';
import { type WaitingCause, waitingOf } from '../../../health/container-health.js';
import { isHealthy } from '../../../health/assessment.js';
import { type Deployment as DeploymentObject, keyOf, type Pod as PodObject } from '../../../schemas/meta/object.js';
import { Deployment, Pod } from '../../../sdk/definitions/built-in-kinds.js';
import { EXTENSION_LABEL, EXTENSION_NAMESPACE } from '../../../sdk/manifests/names.js';
import { collectionPath } from '../../../sdk/runner/object-api.js';
import type { Progress } from '../../../server/process/progress.js';
import { type ExtensionCluster, waitUntil } from './extension-cluster.js';

const FINAL_CAUSES: readonly (WaitingCause | undefined)[] = ['image', 'config', 'crash'];
/** How often the log of a pod that runs but is not ready is shown. */
const LOG_EVERY_MS = 15_000;

interface Problem {
  readonly text: string;
  /** Whether waiting will not help. */
  readonly isFinal: boolean;
}

const templateOf = ({ spec }: { readonly spec?: Pick<PodObject['spec'], 'volumes' | 'containers'> }) => {
  const { image, resources } = spec?.containers[0] ?? {};
  return JSON.stringify([spec?.volumes?.[0]?.configMap?.name, image, resources?.limits]);
};

function hintFor(isBadImage: boolean, detail: string): string {
  if (isBadImage) return '. Pass --image with an image of Node.js 26 that the nodes have or can pull';
  return detail === 'OOMKilled' ? '. Raise --memory' : '';
}

function problemOf({ status }: PodObject): Problem | undefined {
  const container = status?.containerStatuses?.[0];
  const waiting = waitingOf(container);
  const unscheduled = status?.conditions?.find((one) => one.type === 'PodScheduled' && one.status === 'False');
  const { reason, message } = waiting ?? unscheduled ?? {};
  const { reason: cause, message: log } = container?.lastState?.terminated ?? {};
  const detail = cause === 'OOMKilled' ? cause : log?.trim().split('\n').at(-1) || cause || message;
  if (!reason || !detail) return undefined;
  const isFinal = FINAL_CAUSES.includes(waiting?.cause) && !waiting?.isFirstPullFailure;
  return { isFinal, text: `${reason}: ${detail}${hintFor(isFinal && waiting?.cause === 'image', detail)}` };
}

async function lastLogLine({ requests }: ExtensionCluster, { metadata }: PodObject): Promise<string | undefined> {
  const path = `${collectionPath(Pod, EXTENSION_NAMESPACE)}/${metadata.name}/log?tailLines=1&limitBytes=1000`;
  const line = await requests.open('GET', path, { silenceMs: LOG_EVERY_MS, retry: 'never' }).then(readText, () => '');
  return line.trim().replace(/^time=\S+ /, '') || undefined;
}

/** Only the pods of the current version: the previous one may be crashing, and this one be the fix. */
async function readRollout(cluster: ExtensionCluster, name: string) {
  const deployment = await cluster.objects.get(Deployment, keyOf(EXTENSION_NAMESPACE, name));
  if (!deployment) throw new Error(`the Deployment ${name} was deleted`);
  const { spec } = deployment as DeploymentObject;
  const pods = await cluster.list(Pod, { namespace: EXTENSION_NAMESPACE, labels: `${EXTENSION_LABEL}=${name}` });
  return {
    isDone: isHealthy(assessWorkload(deployment)),
    failure: findPodRejection(deployment)?.message,
    pods: (pods as PodObject[]).filter(
      (pod) => !pod.metadata.deletionTimestamp && templateOf(pod) === templateOf(spec.template),
    ),
  };
}

export async function awaitRollout(cluster: ExtensionCluster, name: string, timeoutMs: number, progress: Progress) {
  // An earlier deploy's pod is backing off, although the cause, such as a missing Secret, may be fixed by now.
  for (const pod of (await readRollout(cluster, name)).pods)
    if (problemOf(pod)?.isFinal) await cluster.objects.delete(Pod, keyOf(EXTENSION_NAMESPACE, pod.metadata.name));
  let [reported, logAtMs] = ['', performance.now() + LOG_EVERY_MS];
  await waitUntil(`the pods of ${name}`, timeoutMs, async () => {
    const { isDone, failure, pods } = await readRollout(cluster, name);
    if (isDone) return true;
    const problem = pods.map(problemOf).find(Boolean);
    if (problem?.isFinal) throw new Error(`the pod of ${name} does not start: ${problem.text}`);
    let text = problem?.text ?? failure;
    const unready = pods.find(({ status }) => status?.containerStatuses?.[0]?.ready === false);
    if (!text && unready && performance.now() > logAtMs) {
      logAtMs = performance.now() + LOG_EVERY_MS;
      text = await lastLogLine(cluster, unready);
    }
    if (text && text !== reported) progress.print(`  ${(reported = text)}`);
    return false;
  });
}
