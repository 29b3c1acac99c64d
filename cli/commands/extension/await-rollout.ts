/** Waits for an extension's pods, and explains why they do not start. */
import { type Deployment as DeploymentObject, keyOf, type Pod as PodObject } from '../../../schemas/meta/object.js';
import { Deployment, Pod } from '../../../sdk/definitions/built-in-kinds.js';
import { EXTENSION_LABEL, EXTENSION_NAMESPACE } from '../../../sdk/manifests/names.js';
import type { Progress } from '../../../server/process/progress.js';
import { printable } from '../../output/printable.js';
import { type ExtensionCluster, waitUntil } from './extension-cluster.js';

const HOPELESS = /^(CrashLoopBackOff|ImagePullBackOff|ErrImageNeverPull|InvalidImageName|CreateContainerConfigError)$/;

const templateOf = ({ spec }: { readonly spec?: Pick<PodObject['spec'], 'volumes' | 'containers'> }) => {
  const { image, resources } = spec?.containers[0] ?? {};
  return JSON.stringify([spec?.volumes?.[0]?.configMap?.name, image, resources?.limits]);
};

function problemOf({ status }: PodObject): { readonly reason: string; readonly text: string } | undefined {
  const { state, lastState } = status?.containerStatuses?.[0] ?? {};
  const unscheduled = status?.conditions?.find((one) => one.type === 'PodScheduled' && one.status === 'False');
  const { reason = '', message } = state?.waiting ?? unscheduled ?? {};
  const detail = lastState?.terminated?.message?.trim().split('\n').at(-1) ?? lastState?.terminated?.reason ?? message;
  return detail ? { reason, text: printable(`${reason}: ${detail}`) } : undefined;
}

export async function awaitRollout(cluster: ExtensionCluster, name: string, timeoutMs: number, progress: Progress) {
  let reported = '';
  await waitUntil(`the pods of ${name}`, timeoutMs, async () => {
    const deployment = (await cluster.objects.get(Deployment, keyOf(EXTENSION_NAMESPACE, name))) as
      | DeploymentObject
      | undefined;
    if (!deployment) throw new Error(`the Deployment ${name} was deleted`);
    const { metadata, spec, status = {} } = deployment;
    const counts = [status.replicas, status.updatedReplicas, status.availableReplicas];
    if (status.observedGeneration === metadata.generation && counts.every((count) => count === spec.replicas))
      return true;
    const pods = await cluster.list(Pod, { namespace: EXTENSION_NAMESPACE, labels: `${EXTENSION_LABEL}=${name}` });
    // The previous version may be crashing, and this one be the fix.
    const current = (pods as PodObject[]).filter((pod) => templateOf(pod) === templateOf(spec.template));
    const problem = current.map(problemOf).find(Boolean);
    if (problem && HOPELESS.test(problem.reason)) throw new Error(`the pod of ${name} does not start: ${problem.text}`);
    const text = problem?.text ?? status.conditions?.find(({ type }) => type === 'ReplicaFailure')?.message;
    if (text && text !== reported) progress.print(`  ${(reported = text)}`);
    return false;
  });
}
