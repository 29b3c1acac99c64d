/** Reads the HelmChart of an add-on, and waits for it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterClient } from '../../../client/cluster-client.js';
import { findObject } from '../../../client/find-object.js';
import { HELM_CHART_TYPE, HELM_GROUP, type HelmChart } from '../../../schemas/helm/helm-chart.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { Progress } from '../../../server/process/progress.js';
import { ADDON_NAMESPACE, type AddonState, stateOf } from './addon-chart.js';
import type { Addon } from './catalogue.js';
import { STORED_ONLY } from '../../../schemas/custom/crd-bundles.js';

const POLL_MS = 500;
const REMINDER_MS = 15_000;

/** The API paths of the objects that `addonObjects` returns, in its order. */
export const pathsOf = ({ name }: Addon) =>
  [
    `/api/v1/namespaces/${ADDON_NAMESPACE}/serviceaccounts/helm-${name}`,
    `/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/troupe:helm:${ADDON_NAMESPACE}:${name}`,
    `/apis/${HELM_GROUP}/v1/namespaces/${ADDON_NAMESPACE}/helmcharts/${name}`,
  ] as const;

/** Looks for the CRD first, because any request to its group would install it. */
export async function readChart(client: ClusterClient, addon: Addon): Promise<HelmChart | undefined> {
  const definition = `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${HELM_CHART_TYPE}?${STORED_ONLY}`;
  return (await findObject(client, definition)) && findObject<HelmChart>(client, pathsOf(addon)[2]);
}

/** Prints the progress. Throws one line if Helm fails or the time is up, after which the cluster keeps trying. */
export async function waitForAddon(
  client: ClusterClient,
  addon: Addon,
  wanted: 'Ready' | 'Disabled',
  timeoutMs: number,
): Promise<AddonState> {
  const [startMs, progress] = [performance.now(), new Progress()];
  const next = `The cluster keeps trying; see \`${followUpLine('addon', ['status', addon.name])}\``;
  for (let shown = { text: '', atMs: 0 }; ; await sleep(POLL_MS)) {
    const state = stateOf(addon, await findObject<HelmChart>(client, pathsOf(addon)[2]));
    if (state.status === wanted) return state;
    if (state.status === 'Disabled') throw new Error(`${addon.name} was disabled meanwhile`);
    const text = (state.message ?? 'waiting for the control plane').replace(/\s+/g, ' ');
    if (state.status === 'Failed') throw new Error(`${addon.name} failed: ${text}. ${next}`);
    const atMs = performance.now() - startMs;
    if (atMs > timeoutMs) throw new Error(`timed out waiting for ${addon.name}: ${text}. ${next}`);
    if (text === shown.text && atMs - shown.atMs < REMINDER_MS) continue;
    progress.print(`${addon.name}: ${text} (${Math.round(atMs / 1000)} s)`);
    shown = { text, atMs };
  }
}
