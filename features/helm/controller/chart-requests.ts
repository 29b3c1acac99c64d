/** The requests that the controller makes about a HelmChart in its own name. */
import { done, type Outcome } from '../../../runtime/reconcile/controller.js';
import { HelmError } from '../helm-runner.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { HELM_CHART_TYPE, HELM_GROUP, type HelmChart, type HelmChartStatus } from '../../../schemas/helm/helm-chart.js';
import { keyOf, keyOfObject } from '../../../schemas/meta/object.js';
import { hashOf } from './chart-decision.js';
import type { Delegation } from '../../../gateway/access/delegation.js';

const FINALIZER = `${HELM_GROUP}/uninstall`;

export const serviceAccountUser = (namespace: string, name: string): Delegation['user'] => ({
  name: `system:serviceaccount:${namespace}:${name}`,
  groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`],
});

/** Throws HelmError if the service account does not exist. */
export async function delegate(
  { metadata: { namespace }, spec }: HelmChart,
  client: ResourceClient,
): Promise<Delegation> {
  const key = keyOf(namespace, spec.serviceAccountName);
  const uid = (await client.read('serviceaccounts', key))?.object.metadata.uid;
  if (!uid) throw new HelmError('ServiceAccountNotFound', `the service account ${key} does not exist`);
  const user = { ...serviceAccountUser(namespace!, spec.serviceAccountName), uid };
  return { user, boundTo: [{ type: 'serviceaccounts', key, uid }] };
}

/** Returns the HelmChart with the new status. */
export async function writeStatus(
  chart: HelmChart,
  status: HelmChartStatus,
  client: ResourceClient,
): Promise<HelmChart> {
  if (hashOf(status) !== hashOf(chart.status ?? {}))
    await client.updateStatus<HelmChart>(HELM_CHART_TYPE, keyOfObject(chart), chart.metadata.uid, () =>
      JSON.parse(JSON.stringify(status)),
    );
  return { ...chart, status };
}

export const hasFinalizer = ({ metadata }: HelmChart): boolean => metadata.finalizers?.includes(FINALIZER) ?? false;

export async function setFinalizer(chart: HelmChart, isWanted: boolean, client: ResourceClient): Promise<Outcome> {
  await client.update<HelmChart>(HELM_CHART_TYPE, keyOfObject(chart), chart.metadata.uid, (latest) => {
    const others = (latest.metadata.finalizers ?? []).filter((name) => name !== FINALIZER);
    return { ...latest, metadata: { ...latest.metadata, finalizers: isWanted ? [...others, FINALIZER] : others } };
  });
  return done;
}
