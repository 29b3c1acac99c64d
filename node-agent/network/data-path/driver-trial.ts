/** Replaces IPVS with nftables on a new node where only nftables passes the data path test. */
import { type DataPathCheck, failuresOf, namesOf } from '../../../networking/services/data-path.js';
import type { TestedNetwork } from './tested-network.js';

export interface TrialResult {
  readonly checks: readonly DataPathCheck[];
  /** Set if the node now uses nftables. */
  readonly notice?: string;
}

export class DriverTrial {
  /** The failures at the last comparison. Switching breaks connections, so it is repeated only if they change. */
  #compared: string | undefined;

  /** Runs `probe`, and again with nftables if the driver may be at fault and may be changed. */
  async run(
    { driver, rules }: Pick<TestedNetwork, 'driver' | 'rules'>,
    probe: () => Promise<readonly DataPathCheck[]>,
  ): Promise<TrialResult> {
    const checks = await probe();
    if (!driver.isOnTrial) return { checks };
    const failures = failuresOf(checks);
    const failed = namesOf(failures);
    if (failures.length === 0) driver.isOnTrial = false;
    // Connections between pods do not involve the driver, so nftables would fail too.
    if (!driver.isOnTrial || failed === this.#compared || failures.some(({ target }) => target === 'pod'))
      return { checks };
    this.#compared = failed;
    const others = await rules
      .switchTo('nftables')
      .then(probe)
      .catch(() => undefined);
    if (!others || failuresOf(others).length > 0) {
      await rules.switchTo('ipvs');
      return { checks };
    }
    driver.isOnTrial = false;
    const cause = failures.find((failure) => failure.cause !== undefined)?.cause;
    const notice = `With IPVS, a test pod could not reach ${failed}${cause ? ` (${cause})` : ''}, so this node uses nftables for Services`;
    return { checks: others, notice };
  }
}
