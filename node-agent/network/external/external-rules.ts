/** The nftables rules of a node whose pods a CNI plug-in connects. Calls may overlap; they are applied in order. */
import type { ExternalNetworkChoice } from '../../../networking/services/network-plugin.js';
import { SwitchableRules } from '../data-path/switchable-rules.js';
import { hasTable } from '../executables.js';
import { readUplinks } from '../machine-routes.js';
import { type NodeNetworkOptions, policyTableOf, tableOf } from '../node-network.js';
import { NftServiceRules } from '../services/nft-service-rules.js';
import { externalTableText } from './external-table.js';

interface Options extends Pick<NodeNetworkOptions, 'clusterId' | 'services' | 'services6' | 'clock' | 'logger'> {
  readonly choice: ExternalNetworkChoice;
  readonly gateway: string;
}

export class ExternalRules extends SwitchableRules {
  readonly services6: string | undefined;

  constructor(private readonly options: Options) {
    const { clusterId, services, services6, gateway, choice, clock, logger } = options;
    const noRange = { pods: '', podAddresses: [], gateway };
    const six = services6 === undefined ? undefined : { ...noRange, services: services6 };
    const config = { ...noRange, services, six, table: tableOf(clusterId), driver: 'nftables' } as const;
    const text = externalTableText({ ...config, uplinks: readUplinks() }, choice);
    const rules = new NftServiceRules(config, clock, logger, text);
    super(rules, { current: 'nftables', isOnTrial: false }, async () => rules);
    this.services6 = services6;
  }

  /** Keeps the Service rules of the previous agent, and removes its policies if they are left to the plug-in now. */
  async prepare(): Promise<void> {
    const { clusterId, choice } = this.options;
    if (!(await hasTable(tableOf(clusterId)))) await this.load([]);
    if (choice.policies === 'external')
      await (await import('../policies/nft-policy-rules.js')).removePolicies(policyTableOf(clusterId));
  }
}
