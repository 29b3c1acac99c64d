/** Opens this node's edge once somebody wants something from outside, and reads its code only then. */
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { IngressProxyStatus } from '../../networking/proxy/ingress-proxy-status.js';
import {
  toIngressProxyCondition,
  type NodeIngressProxy,
  type IngressProxyCondition,
} from '../../networking/proxy/node-condition.js';
import { ingressClassFeed, ingressFeed } from '../../schemas/messages/ingress-feeds.js';
import { gatewayClassFeed } from '../../schemas/messages/gateway-feeds.js';
import type { ConfigMap, Secret } from '../../schemas/meta/object.js';
import type { HeardFeeds } from '../feeds/heard-feeds.js';
import type { EdgeFollower } from './edge-follower.js';
import type { ProxySettings } from './haproxy/proxy-settings.js';
import type { LogPlace } from './requests/request-log.js';
import type { ConfigSource } from './read-config.js';

export interface EdgeParts {
  readonly node: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Where its HAProxy has its files. */
  readonly folder: string;
  /** Where it listens unless somebody says it. */
  readonly addresses: readonly string[];
  /** Where clients reach it then. */
  readonly reachedAt: readonly string[];
  /** Instead of 80 and 443. */
  readonly ports?: Readonly<Record<number, number>> | undefined;
  readonly settings?: ProxySettings | undefined;
  /** HAProxy's path, or why there is none. May ask whoever sits at the terminal, and install it. */
  readonly program: () => Promise<{ readonly path: string } | { readonly why: string }>;
  /** The log of all requests. */
  readonly requestLog: LogPlace;
  /** PEM with its key, for hosts that have none. */
  readonly makeCertificate: () => Promise<string>;
}

/** The agent, as far as the edge needs it. */
export interface EdgeAgent {
  readonly feeds: HeardFeeds;
  readonly edgeSecrets: ConfigSource<Secret>;
  readonly edgeAuthorities: ConfigSource<ConfigMap>;
  tellEvent(type: 'Normal' | 'Warning', reason: string, message: string): void;
  statusChanged(): void;
}

export class LateEdge {
  #follower: Promise<EdgeFollower> | undefined;
  #opened: EdgeFollower | undefined;
  #podsAddress: string | undefined;
  #said: IngressProxyCondition | undefined;

  /** `isLeft`: HAProxy may run since an earlier start. */
  constructor(
    private readonly parts: EdgeParts,
    private readonly isLeft: boolean,
  ) {}

  /** `isOff`: nothing is served, whatever there is. */
  follow(agent: EdgeAgent, isOff = false): void {
    if (isOff) {
      if (this.isLeft)
        import('./remove-edge.js')
          .then(({ removeEdge }) => removeEdge(this.parts.folder))
          .catch((error: Error) => this.parts.logger.warn({ error: error.message }, 'HAProxy may still serve'));
      return;
    }
    const [ingresses, classes] = [agent.feeds.hear(ingressFeed), agent.feeds.hear(ingressClassFeed)];
    const gateways = agent.feeds.hear(gatewayClassFeed);
    const look = () => {
      const isWanted = ingresses.items.size > 0 && [...classes.items.values()].some(({ isOurs }) => isOurs);
      if (isWanted || gateways.items.size > 0 || this.isLeft) this.#follower ??= this.#open(agent);
    };
    ingresses.onChange(look);
    classes.onChange(look);
    gateways.onChange(look);
    look();
  }

  /** From now on pods of this machine find its hosts there, and nobody else does. Repeatable. */
  openToPods(address: string): void {
    this.#podsAddress = address;
    this.#opened?.openToPods(address);
  }

  /** Where pods find a host that is served here; undefined for names of others. */
  readonly placeFor = (name: string): string | undefined => this.#opened?.placeFor(name);

  /** Whether it may still send new clients to this address, in the belief that its pod stays. */
  readonly countsOn = (address: string): boolean => this.#opened?.countsOn(address) ?? this.#follower !== undefined;

  /** In the node's conditions; undefined while nobody wants anything. */
  get said(): IngressProxyCondition | undefined {
    return this.#said;
  }

  /** Undefined where nothing was wanted yet. */
  readonly told = async (): Promise<IngressProxyStatus | undefined> => (await this.#follower)?.told();

  /** For Prometheus; empty where nothing was wanted yet. */
  readonly metrics = (): string => this.#opened?.metrics() ?? '';

  /** The last lines of its access log; undefined where nothing was wanted yet. */
  readonly lastRequests = async (lines: number): Promise<string | undefined> =>
    (await this.#follower)?.requests.tail(lines);

  /** What serves goes on. */
  async stop(): Promise<void> {
    await (await this.#follower)?.stop();
  }

  async #open(agent: EdgeAgent): Promise<EdgeFollower> {
    const { EdgeFollower: Follower } = await import('./edge-follower.js');
    const follower = new Follower(this.parts, agent, (edge) => this.#say(edge, agent));
    if (this.#podsAddress) follower.openToPods(this.#podsAddress);
    this.#opened = follower;
    agent.statusChanged(); // The answer to a heartbeat brings what nobody here has heard yet.
    return follower;
  }

  #say(edge: NodeIngressProxy | undefined, agent: EdgeAgent): void {
    const said = edge && toIngressProxyCondition(edge);
    if (said?.message === this.#said?.message) return;
    this.#said = said;
    agent.statusChanged();
  }
}
