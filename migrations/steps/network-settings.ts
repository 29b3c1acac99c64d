/** The first release stored Ingresses and NetworkPolicies without acting on them, and recorded no setting for either. */
import { INGRESS_PROXY_RECORD } from '../../networking/proxy/ingress-proxy-setting.js';
import type { Records, Step } from './run-steps.js';

/** Release 0.3.0 ignores a single node's NetworkPolicies without this record, so a rollback needs it. */
const POLICIES_RECORD = 'cluster/network-policies';

/** The ingress proxy opens ports, so it stays off. A new cluster, and a start with `--edge`, have the record by now. */
export const settleIngressProxy: Step<{ readonly store: Records }> = {
  name: 'ingress-proxy-setting',
  async run({ store }) {
    await store.putRecordIfAbsent(INGRESS_PROXY_RECORD, Buffer.from('off'));
  },
};

export const recordPolicyEnforcement: Step<{ readonly store: Records }> = {
  name: 'network-policies-enforced',
  async run({ store }) {
    await store.putRecordIfAbsent(POLICIES_RECORD, Buffer.from('on'));
  },
};

/** For a single node's store that has not been migrated. */
export async function ignoresNetworkPolicies(store: Pick<Records, 'getRecord'>): Promise<boolean> {
  return (await store.getRecord(POLICIES_RECORD)) === undefined;
}
