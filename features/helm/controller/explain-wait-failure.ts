/** Helm waits for a workload by listing its pods. If members deny that, Helm reports only an unknown status. */
import { IMPERSONATION_PREFIX } from '../../../schemas/federation/membership.js';
import type { HelmChart } from '../../../schemas/helm/helm-chart.js';
import { HelmError, type HelmSession } from '../helm-runner.js';
import { serviceAccountUser } from './chart-requests.js';

const UNKNOWN_STATUS = /\/([a-z0-9-]{1,63})\/[a-z0-9.-]{1,253} not ready\. status: Unknown/;

/** Puts the cause and the fix before Helm's message, which may be cut off. Returns any other error as it is. */
export async function explainWaitFailure(
  error: unknown,
  session: Pick<HelmSession, 'request'>,
  { metadata, spec }: HelmChart,
): Promise<unknown> {
  if (!(error instanceof HelmError)) return error;
  const namespace = UNKNOWN_STATUS.exec(error.message)?.[1];
  if (!namespace) return error;
  // No pod matches, so a permitted list stays small.
  const path = `/api/v1/namespaces/${namespace}/pods?labelSelector=a,!a`;
  const response = await session.request({ method: 'GET', path }).catch(() => undefined);
  const member = /^member ([^:]+): /.exec(String(response?.body['message']))?.[1];
  if (response?.code !== 403 || !member) return error;
  const user = IMPERSONATION_PREFIX + serviceAccountUser(metadata.namespace!, spec.serviceAccountName).name;
  const binding = `${metadata.namespace}-${spec.serviceAccountName}-members`;
  const fix = `kubectl -n ${namespace} create rolebinding ${binding} --clusterrole view --user ${user}`;
  const cause = `Helm cannot wait for the pods, because the member ${member} does not let its service account list them`;
  return new HelmError(error.reason, `${cause}. As an administrator of the hub, run \`${fix}\`. ${error.message}`);
}
