/** Pods' interfaces whose containers begin only when what network policies forbid is held back, whoever joins them to the network. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { policyFeed } from '../../../schemas/messages/policy-feed.js';
import type { HeardFeeds } from '../../agent/feeds/heard-feeds.js';
import type { PodInterfaces } from '../../containers/pod-interfaces.js';
import { policyTableOf } from '../node-network.js';
import { PolicyFollower } from './policy-follower.js';

export interface GuardedLinksOptions {
  readonly clusterId: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class GuardedLinks implements PodInterfaces {
  #policies: PolicyFollower | undefined;

  constructor(
    private readonly links: PodInterfaces,
    private readonly options: GuardedLinksOptions,
  ) {}

  /** Before the first pod. */
  follow(feeds: Pick<HeardFeeds, 'hear'>): void {
    const { clusterId, clock, logger } = this.options;
    const openRules = async () => {
      const { NftPolicyRules } = await import('./nft-policy-rules.js');
      return new NftPolicyRules(policyTableOf(clusterId), clock, logger);
    };
    this.#policies = new PolicyFollower({ heard: feeds.hear(policyFeed), openRules, clock, logger });
  }

  /** The rules stay as they are. */
  async stop(): Promise<void> {
    await this.#policies?.stop();
  }

  take(): ReturnType<PodInterfaces['take']> {
    return this.links.take();
  }

  pairOf(address: string): string | undefined {
    return this.links.pairOf?.(address);
  }

  giveBack(address: string): void {
    this.links.giveBack(address);
  }

  hold(sandbox: string, address: string): void {
    this.links.hold(sandbox, address);
  }

  guard(sandbox: string, addresses: readonly string[], pod: string): void {
    this.#policies?.hold(sandbox, addresses, pod);
  }

  release(sandbox: string): void {
    this.links.release(sandbox);
    this.#policies?.release(sandbox);
  }

  join(pid: number, address: string, isRunning: () => Promise<boolean>): Promise<void> {
    return this.links.join(pid, address, isRunning);
  }

  rejoin(pid: number, address: string): Promise<void> {
    return this.links.rejoin(pid, address);
  }

  async wholeOnes(): Promise<((address: string) => boolean) | undefined> {
    return this.links.wholeOnes?.();
  }

  async untilGuarded(pod: string): Promise<void> {
    await this.#policies?.untilGuarded(pod);
  }
}
