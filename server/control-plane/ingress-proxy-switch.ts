/** The cluster-wide `--edge` setting. */
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import {
  INGRESS_PROXY_RECORD,
  type IngressProxySetting,
  readIngressProxySetting,
} from '../../networking/proxy/ingress-proxy-setting.js';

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
