/** What the data path test needs to know about a node. */
import type { PodLinks } from '../pod-links.js';
import type { DriverChoice } from '../services/service-driver.js';
import type { SwitchableRules } from './switchable-rules.js';

export interface TestedNetwork {
  readonly links: Pick<PodLinks, 'joinProbe'>;
  readonly rules: Pick<SwitchableRules, 'frontendAt' | 'setTestFrontend' | 'switchTo'>;
  readonly driver: DriverChoice;
  /** The node's pod CIDR and the Service CIDR. */
  readonly pods: string;
  readonly services: string;
  /** Returns why the Service rules are out of date, or undefined if they are current. */
  problem(): string | undefined;
}

export interface Obstacle {
  readonly cause: string;
  readonly fix: string;
}

export interface TestedNode {
  /** The nameserver that pods get, and a query that it answers itself. Undefined if cluster DNS is disabled. */
  readonly dns: { readonly address: string; readonly query: Buffer; readonly isExternal: boolean } | undefined;
  /** Whether the node is connected to its control plane. */
  isOnline(): boolean;
  /** Reads the configuration of the machine's firewall. Never rejects. */
  findFirewallProblems(): Promise<readonly Obstacle[]>;
}
