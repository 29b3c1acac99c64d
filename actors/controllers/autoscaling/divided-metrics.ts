/**
 * Measures a workload whose replicas a federation divides, as if the pods of all its members were in one cluster. The
 * replicas of a member that does not respond count as pods without metrics, which weigh against any change.
 */
import type { IMetricSpec } from '../../../schemas/api/autoscaling-v2.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { MemberBids } from '../../../runtime/reconcile/member-bids.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  type Allocation,
  ALLOCATION_TYPE,
  allocationNameOf,
  type Share,
} from '../../../schemas/federation/allocation.js';
import {
  checkMemberMetrics,
  MEASURED_PODS_MAX,
  type MeasuredPod,
  type MemberMetrics,
} from '../../../schemas/federation/member-metrics.js';
import type { PodUsage } from '../../../schemas/messages/node-usage.js';
import { type HorizontalPodAutoscaler, keyOf } from '../../../schemas/meta/object.js';
import { messageOf } from '../write-errors.js';
import type { AdapterResponse } from './adapter-outcome.js';
import type { MeteredPod } from './metered-pod.js';
import { buildMetricQuery, resourceOfKind } from './metric-query.js';

/** The shares of the autoscaler's target, or undefined if it is not divided. Its members run the autoscaler then. */
export async function readShares(
  { metadata, spec }: HorizontalPodAutoscaler,
  kinds: KindCatalog,
  client: ResourceClient,
): Promise<readonly Share[] | undefined> {
  const key = keyOf(metadata.namespace, allocationNameOf(spec!.scaleTargetRef.kind, spec!.scaleTargetRef.name));
  const stored = kinds.byType(ALLOCATION_TYPE) && (await client.read(ALLOCATION_TYPE, key));
  const allocation = stored?.object as Allocation | undefined;
  return allocation?.spec?.mode === 'Divide' ? allocation.spec.clusters : undefined;
}

export interface DividedTarget {
  readonly namespace: string;
  readonly selector: string;
  readonly metrics: readonly IMetricSpec[];
  readonly shares: readonly Share[];
}

export interface DividedMeasurement {
  readonly pods: readonly MeteredPod[];
  readonly usages: ReadonlyMap<string, PodUsage>;
  /** The responses for Pods and Object metrics. External metrics belong to no member, so the hub reads them. */
  readonly responses: ReadonlyMap<IMetricSpec, AdapterResponse>;
  /** Names a member whose metrics are missing, and why. */
  readonly warning: string | undefined;
}

interface Reply extends MemberMetrics {
  readonly share: Share;
  readonly error?: string;
}

/** Never rejects. */
export async function measureDivided(
  members: Pick<MemberBids, 'measure'>,
  kinds: KindCatalog,
  { namespace, selector, metrics, shares }: DividedTarget,
): Promise<DividedMeasurement> {
  const responses = new Map<IMetricSpec, AdapterResponse>();
  const queries = new Map<IMetricSpec, string>();
  const target = { namespace, podSelector: selector, resourceOf: resourceOfKind.bind(undefined, kinds) };
  for (const metric of metrics.filter(({ pods, object }) => pods ?? object)) {
    try {
      queries.set(metric, buildMetricQuery(metric, target)!.path);
    } catch (error) {
      responses.set(metric, { reason: messageOf(error) });
    }
  }
  const needsUsage = metrics.some(({ resource, containerResource }) => resource ?? containerResource);
  const ask = async (share: Share): Promise<Reply> => {
    const request = { namespace, selector, needsUsage, queries: [...queries.values()] };
    try {
      return { ...checkMemberMetrics(await members.measure(share.name, request)), share };
    } catch (error) {
      return { pods: [], results: [], share, error: messageOf(error).slice(0, 400) };
    }
  };
  const replies = await Promise.all(shares.filter(({ replicas, failedOver }) => replicas > 0 || !failedOver).map(ask));
  for (const [index, metric] of [...queries.keys()].entries()) responses.set(metric, combine(metric, index, replies));
  const failed = replies.find(({ error, usageError }) => error ?? usageError);
  const warning = failed && `no metrics from the member ${failed.share.name}: ${failed.error ?? failed.usageError}`;
  return { ...podsOf(namespace, replies), responses, warning };
}

function podsOf(namespace: string, replies: readonly Reply[]): Pick<DividedMeasurement, 'pods' | 'usages'> {
  const usages = new Map<string, PodUsage>();
  const model = replies.find(({ pods }) => pods.length > 0)?.pods[0];
  const absentOf = ({ replicas }: Share): MeasuredPod[] =>
    Array.from({ length: model ? Math.min(replicas, MEASURED_PODS_MAX) : 0 }, (_, index) => ({
      ...model!,
      name: String(index),
      phase: 'Unknown',
      usage: undefined,
    }));
  const pods = replies.flatMap(({ share, pods: reported, error }) =>
    (error === undefined ? reported : absentOf(share)).map((pod): MeteredPod => {
      const { phase, startedMs, ready, containers, podRequests, usage } = pod;
      const name = `${share.name}/${pod.name}`;
      if (usage) usages.set(name, { ...usage, uid: name });
      const identity = { key: name, namespace, name, uid: name, labels: undefined, nodeName: '', isTerminating: false };
      return { ...identity, phase, startedMs, ready, containers, podRequests };
    }),
  );
  return { pods, usages };
}

/** An Object metric is the sum of all members, which would be too low without one of them. */
function combine({ object }: IMetricSpec, index: number, replies: readonly Reply[]): AdapterResponse {
  const values = replies.flatMap(({ share, results }) =>
    (results[index]?.values ?? []).map(({ name, milli }) => ({ name: `${share.name}/${name}`, milli })),
  );
  const lacking = replies.find(({ results }) => !results[index]?.values?.length);
  if (values.length > 0 && !(object && lacking)) return values;
  const cause = lacking?.error ?? lacking?.results[index]?.error ?? 'no metrics returned';
  return {
    reason: `unable to fetch metrics from the custom metrics API of ${lacking?.share.name ?? 'any member'}: ${cause}`,
  };
}
