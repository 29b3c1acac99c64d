/**
 * The cluster-wide `--edge` setting. Older versions only stored Ingresses. Serving them opens ports on the machine, so
 * an upgraded cluster waits until its administrator opts in.
 */
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import {
  INGRESS_PROXY_RECORD,
  type IngressProxySetting,
  readIngressProxySetting,
} from '../../networking/proxy/ingress-proxy-setting.js';
import { formatNames } from './policy-switch.js';
import type { Progress } from '../process/progress.js';

export interface IngressProxyFlag {
  readonly edge?: IngressProxySetting;
}

/** A cluster that has no CA yet is new. */
export const isInitialized = async (store: Pick<SnapshotStore, 'getRecord'>): Promise<boolean> =>
  (await store.getRecord('certificates/ca')) !== undefined;

/** Call this before the CA is created. `requested` is the value of `--edge`. */
export async function persistIngressProxySwitch(
  store: Pick<SnapshotStore, 'getRecord' | 'putRecord'>,
  requested: IngressProxySetting | undefined,
): Promise<void> {
  const ingressProxy = requested ?? ((await isInitialized(store)) ? undefined : 'on');
  if (ingressProxy) await store.putRecord(INGRESS_PROXY_RECORD, Buffer.from(ingressProxy));
}

export const isIngressProxyOff = async (store: Pick<SnapshotStore, 'getRecord'>): Promise<boolean> =>
  (await readIngressProxySetting(store)) === 'off';

/** Warns if the cluster has Ingresses but `--edge` was never set. `stored` returns their keys. */
export async function warnAboutUnservedIngresses(
  store: Pick<SnapshotStore, 'getRecord'>,
  stored: () => Promise<readonly string[]>,
  progress: Pick<Progress, 'print'>,
): Promise<void> {
  if (await readIngressProxySetting(store)) return;
  const names = await stored();
  if (names.length === 0) return;
  progress.print(
    `These Ingresses are not served, because an older version created this cluster: ${formatNames(names)}. Start with --edge on to serve them.`,
  );
}
