/** Finds out why Helm's wait for a federated workload has timed out. Helm itself reports only counts. */
import { isFailure } from '../../../schemas/federation/federation-report.js';
import { IMPERSONATION_PREFIX } from '../../../schemas/federation/membership.js';
import type { HelmChart } from '../../../schemas/helm/helm-chart.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import type { Condition } from '../../../schemas/meta/object.js';
import { HelmError, type HelmSession } from '../helm-runner.js';
import { serviceAccountUser } from './chart-requests.js';

type Api = Pick<HelmSession, 'request'>;

const NOT_READY = /(Deployment|StatefulSet|DaemonSet)\/([a-z0-9-]{1,63})\/([a-z0-9.-]{1,253}) not ready/;
const UNKNOWN_STATUS = /\/([a-z0-9-]{1,63})\/[a-z0-9.-]{1,253} not ready\. status: Unknown/;

/** Puts the cause before Helm's message, which may be cut off. Returns any other error as it is. Never rejects. */
export async function explainWaitFailure(error: unknown, api: Api, chart: HelmChart): Promise<unknown> {
  if (!(error instanceof HelmError)) return error;
  const causes = await Promise.allSettled([findUnplaced(error.message, api), findDenial(error.message, api, chart)]);
  const known = causes.flatMap((cause) => (cause.status === 'fulfilled' && cause.value) || []);
  return known.length > 0 ? new HelmError(error.reason, [...known, error.message].join('. ')) : error;
}

async function findUnplaced(message: string, api: Api): Promise<string | undefined> {
  const [, kind, namespace, name] = NOT_READY.exec(message) ?? [];
  if (!kind) return undefined;
  const path = `/apis/apps/v1/namespaces/${namespace}/${kind.toLowerCase()}s/${name}`;
  const { body } = await api.request({ method: 'GET', path });
  const condition = conditionOf<Condition>(body.status?.conditions, 'Propagated');
  return condition?.status === 'False' && isFailure(condition) ? `${kind}/${name}: ${condition.message}` : undefined;
}

/** Helm lists the pods of a StatefulSet, and reports an unknown status if it may not. */
async function findDenial(message: string, api: Api, { metadata, spec }: HelmChart): Promise<string | undefined> {
  const namespace = UNKNOWN_STATUS.exec(message)?.[1];
  if (!namespace) return undefined;
  // No pod matches, so a permitted list stays small.
  const path = `/api/v1/namespaces/${namespace}/pods?labelSelector=a,!a`;
  const { code, body } = await api.request({ method: 'GET', path });
  const member = /^member ([^:]+): /.exec(String(body['message']))?.[1];
  if (code !== 403 || !member) return undefined;
  const user = IMPERSONATION_PREFIX + serviceAccountUser(metadata.namespace!, spec.serviceAccountName).name;
  const binding = `${metadata.namespace}-${spec.serviceAccountName}-members`;
  const fix = `kubectl -n ${namespace} create rolebinding ${binding} --clusterrole view --user ${user}`;
  const cause = `Helm cannot wait for the pods, because the member ${member} does not let its service account list them`;
  return `${cause}. As an administrator of the hub, run \`${fix}\``;
}
