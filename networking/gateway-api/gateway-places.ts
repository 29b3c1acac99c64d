/**
 * At which address each Gateway is. The nodes' own are for the first; another that would answer the same clients gets one to itself, while there are any. Only then do Gateways
 * share one whose listeners differ in port or hostname. At the nodes' own, ports 80 and 443 are for what Ingresses have there, too. Nodes and the controller work this out apart,
 * and come to the same. One whose Service has an address of the load balancers' pool is there (gateway-service.ts). Pure.
 */
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { GatewayItem, GatewayListener } from './gateway-objects.js';
import { takersOf } from './hostnames.js';

export interface GatewayPlace {
  /** Absent: those of the nodes. */
  readonly address?: string;
  /** What it asked for, if that is an address of a node. */
  readonly asked?: string;
  /** The Gateway that has what this one needs, where no address is left. */
  readonly holder?: ObjectKey;
  /** It asks for what it can't have. */
  readonly misplaced?: {
    readonly reason: 'UnsupportedAddress' | 'AddressNotUsable' | 'InvalidParameters';
    readonly message: string;
  };
}

/** Listeners of one kind can share a port. */
export const wireOf = (protocol: string): string => (protocol === 'HTTPS' ? 'TLS' : protocol);

interface Claim {
  readonly gateway: ObjectKey;
  readonly hostname: string;
  readonly listener: Pick<GatewayListener, 'port' | 'protocol'>;
}

/** A port at an address, and the Gateways that share it. All speak the same there. */
interface TakenPort {
  readonly wire: string;
  readonly byHostname: Map<string, ObjectKey>;
  /** The hostnames, and all that would take some of their clients. */
  readonly takers: Set<string>;
}

type Clash = (taken: TakenPort, claim: Claim) => boolean;

const cannotShare: Clash = ({ wire, byHostname }, { hostname, listener }) =>
  wire !== wireOf(listener.protocol) || byHostname.has(hostname);
const wantSameClients: Clash = (taken, claim) =>
  cannotShare(taken, claim) ||
  taken.takers.has(claim.hostname) ||
  takersOf(claim.hostname).some((name) => taken.byHostname.has(name));

const OF_NODES = '';
/** What the nodes' ports speak that everybody's Ingresses share. */
const wiresOfIngresses: Readonly<Record<number, string>> = { 80: 'HTTP', 443: 'TLS' };
const SPARES_MAX = 253;

const LOOPBACK = '127.0.0.1';

/** A cluster that only its own machine reaches has all of 127.0.0.0/8 for itself. */
export const hasSpares = (own: readonly string[]): boolean => own.includes(LOOPBACK);

/** Addresses that are nobody else's. */
const sparesBeside = (own: readonly string[]): readonly string[] =>
  hasSpares(own) ? Array.from({ length: SPARES_MAX }, (_, i) => `127.0.0.${i + 2}`) : [];

/** The node's own address that goes with one that a Gateway has. */
export const homeOf = (address: string): string => (address.startsWith('127.') ? LOOPBACK : address);

export class GatewayPlaces {
  /** The keys are `address port`. */
  readonly #taken = new Map<string, TakenPort>();
  readonly #spares: ReadonlySet<string>;
  /** Spare addresses by the Gateways that have them. */
  readonly #kept = new Map<ObjectKey, string>();
  /** Nobody's yet. */
  readonly #free: readonly string[];

  /** `own`: where clients reach the nodes. `leaseOf`: the address that a Gateway has of the pool. */
  constructor(
    gateways: Iterable<readonly [ObjectKey, GatewayItem]>,
    private readonly own: readonly string[],
    private readonly leaseOf: (gateway: ObjectKey) => string | undefined,
  ) {
    this.#spares = new Set(sparesBeside(own));
    const free = new Set(this.#spares);
    for (const [key, { addresses = [], wanted }] of gateways) {
      const [address = ''] = [...valuesOf(wanted), ...addresses];
      if (free.delete(address)) this.#kept.set(key, address);
    }
    this.#free = [...free];
  }

  take(gateway: ObjectKey, { wanted, parameters }: GatewayItem, claims: readonly Claim[]): GatewayPlace {
    if (parameters !== undefined)
      return { misplaced: { reason: 'InvalidParameters', message: `${parameters} sets nothing here` } };
    const flaw = this.#flawOf(gateway, wanted);
    if (flaw) return { misplaced: flaw };
    const [asked] = valuesOf(wanted);
    const all = asked === undefined ? this.#candidatesOf(gateway) : [this.own.includes(asked) ? OF_NODES : asked];
    const strange = claims.find(isStrangeToIngresses)?.listener;
    const candidates = strange ? all.filter((one) => one !== OF_NODES) : all;
    if (strange && candidates.length === 0) return { misplaced: strangeFlaw(strange) };
    const freeOf = (clash: Clash) => candidates.find((one) => !this.#holderOf(one, claims, clash));
    const found = freeOf(wantSameClients) ?? freeOf(cannotShare);
    if (found === undefined) return { holder: this.#holderOf(candidates[0]!, claims, cannotShare)! };
    for (const claim of claims) this.#note(found, claim);
    return found === OF_NODES ? { ...(asked && { asked }) } : { address: found };
  }

  #candidatesOf(gateway: ObjectKey): readonly string[] {
    const leased = this.leaseOf(gateway);
    if (leased !== undefined) return [leased];
    const kept = this.#kept.get(gateway);
    return [...(kept ? [kept] : []), OF_NODES, ...this.#free];
  }

  #flawOf(gateway: ObjectKey, wanted: GatewayItem['wanted'] = []): GatewayPlace['misplaced'] {
    const strange = wanted.find(({ type = 'IPAddress' }) => type !== 'IPAddress');
    if (strange) return { reason: 'UnsupportedAddress', message: `it has an address of type ${strange.type}` };
    const values = valuesOf(wanted);
    const leased = this.leaseOf(gateway);
    const away = values.find((value) => value !== leased && !this.own.includes(value) && !this.#spares.has(value));
    if (away) return { reason: 'AddressNotUsable', message: `${away} is not an address of this cluster` };
    return values.length > 1 ? { reason: 'AddressNotUsable', message: 'a Gateway has one address here' } : undefined;
  }

  /** One that has what the claims need. */
  #holderOf(address: string, claims: readonly Claim[], clash: Clash): ObjectKey | undefined {
    for (const claim of claims) {
      const taken = this.#taken.get(`${address} ${claim.listener.port}`);
      if (taken && clash(taken, claim))
        return taken.byHostname.get(claim.hostname) ?? taken.byHostname.values().next().value;
    }
    return undefined;
  }

  #note(address: string, { gateway, hostname, listener: { port, protocol } }: Claim): void {
    const place = `${address} ${port}`;
    const taken: TakenPort = this.#taken.get(place) ?? {
      wire: wireOf(protocol),
      byHostname: new Map(),
      takers: new Set(),
    };
    this.#taken.set(place, taken);
    taken.byHostname.set(hostname, gateway);
    for (const name of takersOf(hostname)) taken.takers.add(name);
  }
}

function isStrangeToIngresses({ listener: { port, protocol } }: Claim): boolean {
  const wire = wiresOfIngresses[port];
  return wire !== undefined && wire !== wireOf(protocol);
}

const strangeFlaw = ({ port, protocol }: Claim['listener']): GatewayPlace['misplaced'] => ({
  reason: 'AddressNotUsable',
  message: `port ${port} of the nodes is for ${wiresOfIngresses[port]}, which Ingresses have there, and not for ${protocol}`,
});

/** An address without a value may be any. */
export const valuesOf = (wanted: GatewayItem['wanted'] = []): readonly string[] =>
  wanted.flatMap(({ value }) => value || []);
