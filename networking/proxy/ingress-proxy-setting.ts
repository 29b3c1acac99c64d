/** Whether the cluster's ingress proxy is enabled. The setting is a record in the store. */
export type IngressProxySetting = 'on' | 'off';

export const INGRESS_PROXY_RECORD = 'cluster/edge';

interface Records {
  getRecord(name: string): Promise<Uint8Array | undefined>;
}

/** Returns undefined until the first host has recorded it. */
export async function readIngressProxySetting(records: Records): Promise<IngressProxySetting | undefined> {
  const record = await records.getRecord(INGRESS_PROXY_RECORD);
  if (!record) return undefined;
  return Buffer.from(record).toString() === 'on' ? 'on' : 'off';
}
