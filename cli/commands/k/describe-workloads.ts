/** The summary at the top of `describe` for workloads and autoscalers, in kubectl's wording. */
import { metricsText } from '../../../schemas/kinds/autoscaling/hpa-columns.js';
import { formatLabelSelector, type LabelSelector } from '../../../schemas/meta/label-selector.js';
import { fieldLines } from './describe-fields.js';
import type { ApiObject } from '../../../client/session.js';

type Facts = Readonly<Record<string, string | number | undefined>>;
/** `pods` are the pods that the object owns, or undefined if they are unknown. */
type Summary = (object: ApiObject, pods: readonly ApiObject[] | undefined) => Facts;

const UNSET = '<unset>';

function podsStatus(pods: readonly ApiObject[] | undefined): Facts {
  if (!pods) return {};
  const count = (phase: string) => pods.filter(({ status }) => status?.phase === phase).length;
  const podCounts = `${count('Running')} Running / ${count('Pending')} Waiting`;
  return { 'Pods Status': `${podCounts} / ${count('Succeeded')} Succeeded / ${count('Failed')} Failed` };
}

const replicas: Summary = ({ spec, status }, pods) => ({
  Replicas: `${status?.replicas ?? 0} current / ${spec.replicas} desired`,
  ...podsStatus(pods),
});

const deployment: Summary = ({ spec, status = {} }) => {
  const { updatedReplicas = 0, replicas: total = 0, availableReplicas = 0, unavailableReplicas = 0 } = status;
  const counts = `${updatedReplicas} updated | ${total} total | ${availableReplicas} available`;
  return { Replicas: `${spec.replicas} desired | ${counts} | ${unavailableReplicas} unavailable` };
};

const statefulSet: Summary = ({ spec, status }, pods) => ({
  Replicas: `${spec.replicas} desired | ${status?.replicas ?? 0} total`,
  ...podsStatus(pods),
});

const daemonSet: Summary = ({ status = {} }, pods) => ({
  'Desired Number of Nodes Scheduled': status.desiredNumberScheduled ?? 0,
  'Current Number of Nodes Scheduled': status.currentNumberScheduled ?? 0,
  'Number of Nodes Scheduled with Up-to-date Pods': status.updatedNumberScheduled ?? 0,
  'Number of Nodes Scheduled with Available Pods': status.numberAvailable ?? 0,
  'Number of Nodes Misscheduled': status.numberMisscheduled ?? 0,
  ...podsStatus(pods),
});

const job: Summary = ({ status = {} }) => {
  const { active = 0, ready = 0, succeeded = 0, failed = 0 } = status;
  return { 'Pods Statuses': `${active} Active (${ready} Ready) / ${succeeded} Succeeded / ${failed} Failed` };
};

const cronJob: Summary = ({ status }) => ({
  'Last Schedule Time': status?.lastScheduleTime ?? UNSET,
  'Active Jobs': status?.active?.map(({ name }: { name: string }) => name).join(', ') || '<none>',
});

const autoscaler: Summary = ({ spec: { scaleTargetRef: target, metrics }, status = {} }) => ({
  Reference: `${target.kind}/${target.name}`,
  Metrics: metrics && metricsText(metrics, status.currentMetrics),
  [`${target.kind} pods`]: `${status.currentReplicas ?? 0} current / ${status.desiredReplicas ?? 0} desired`,
});

const ofPodOwners: Readonly<Record<string, Summary>> = {
  'v1 ReplicationController': replicas,
  'apps/v1 ReplicaSet': replicas,
  'apps/v1 StatefulSet': statefulSet,
  'apps/v1 DaemonSet': daemonSet,
};

const summaries: Readonly<Record<string, Summary>> = {
  ...ofPodOwners,
  'apps/v1 Deployment': deployment,
  'batch/v1 Job': job,
  'batch/v1 CronJob': cronJob,
  'autoscaling/v1 HorizontalPodAutoscaler': autoscaler,
  'autoscaling/v2 HorizontalPodAutoscaler': autoscaler,
};

const kindOf = ({ apiVersion, kind }: ApiObject): string => `${apiVersion} ${kind}`;

/** Returns the selector of the pods that the object's summary counts, or undefined if it counts none. */
export function countedSelector(object: ApiObject): LabelSelector | undefined {
  if (!ofPodOwners[kindOf(object)]) return undefined;
  return object.kind === 'ReplicationController' ? { matchLabels: object.spec.selector } : object.spec.selector;
}

/** Returns no lines for other kinds. `selected` are all pods that match `countedSelector`, regardless of owner. */
export function workloadLines(object: ApiObject, selected: readonly ApiObject[] | undefined): string[] {
  const summary = summaries[kindOf(object)];
  if (!summary) return [];
  const isOwn = ({ metadata }: ApiObject) => metadata.ownerReferences?.some(({ uid }) => uid === object.metadata.uid);
  const selector = countedSelector(object) ?? object.spec.selector;
  const facts = { Selector: selector && formatLabelSelector(selector), ...summary(object, selected?.filter(isOwn)) };
  return Object.entries(facts).flatMap(([name, value]) => fieldLines(name, value));
}
