/**
 * Assigns an address to each Gateway. The first one gets the nodes' own addresses. A later Gateway that would match the
 * same clients gets a spare address while there are any; after that, Gateways share an address if their listeners
 * differ in port or hostname. On the nodes' addresses, ports 80 and 443 are shared with Ingresses. A Gateway whose
 * Service has an address from the load balancer pool uses that one (gateway-service.ts).
 *
 * The assignment is deterministic, because nodes and the controller compute it independently.
 */
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { GatewayItem, GatewayListener } from '../../schemas/messages/gateway-objects.js';
import { matchingPatterns } from '../proxy/hostnames.js';

export interface AddressAssignment {
  /** Absent: the nodes' own addresses. */
  readonly address?: string;
  /** The requested address, if it belongs to a node. */
  readonly requested?: string;
  /** If no address is left: the Gateway that uses a port and hostname that this one needs. */
  readonly holder?: ObjectKey;
  /** Why the requested address or parameters cannot be used. */
  readonly misplaced?: {
    readonly reason: 'UnsupportedAddress' | 'AddressNotUsable' | 'InvalidParameters';
    readonly message: string;
  };
}

/** Listeners with the same wire protocol can share a port. */
export const wireProtocolOf = (protocol: string): string => (protocol === 'HTTPS' ? 'TLS' : protocol);

interface Claim {
  readonly gateway: ObjectKey;
  readonly hostname: string;
  readonly listener: Pick<GatewayListener, 'port' | 'protocol'>;
}

/** A port at one address, and the Gateways that share it. All use the same wire protocol. */
interface TakenPort {
  readonly wire: string;
  readonly byHostname: Map<string, ObjectKey>;
  /** The hostnames in use, plus every wildcard that matches one of them. */
  readonly takers: Set<string>;
}

type Clash = (taken: TakenPort, claim: Claim) => boolean;

const cannotShare: Clash = ({ wire, byHostname }, { hostname, listener }) =>
  wire !== wireProtocolOf(listener.protocol) || byHostname.has(hostname);
const wantSameClients: Clash = (taken, claim) =>
  cannotShare(taken, claim) ||
  taken.takers.has(claim.hostname) ||
  matchingPatterns(claim.hostname).some((name) => taken.byHostname.has(name));

const NODE_ADDRESSES = '';
/** The wire protocols of the node ports that all Ingresses share. */
const wiresOfIngresses: Readonly<Record<number, string>> = { 80: 'HTTP', 443: 'TLS' };
const SPARES_MAX = 253;

const LOOPBACK = '127.0.0.1';

/** A cluster that is reachable only from its own machine can use all of 127.0.0.0/8. */
export const hasSpareAddresses = (own: readonly string[]): boolean => own.includes(LOOPBACK);

/** The spare addresses that Gateways can have to themselves. */
const spareAddresses = (own: readonly string[]): readonly string[] =>
  hasSpareAddresses(own) ? Array.from({ length: SPARES_MAX }, (_, i) => `127.0.0.${i + 2}`) : [];

/** The node address that corresponds to a Gateway's address. */
export const nodeAddressOf = (address: string): string => (address.startsWith('127.') ? LOOPBACK : address);

export class GatewayAddressAllocator {
  /** The keys are `address port`. */
  readonly #taken = new Map<string, TakenPort>();
  readonly #spares: ReadonlySet<string>;
  /** Spare addresses, by the Gateway that already has or requests them. */
  readonly #reserved = new Map<ObjectKey, string>();
  /** Unassigned spare addresses. */
  readonly #free: readonly string[];

  /**
   * `own` lists the addresses at which clients reach the nodes. `leaseOf` returns a Gateway's load balancer address.
   */
  constructor(
    gateways: Iterable<readonly [ObjectKey, GatewayItem]>,
    private readonly own: readonly string[],
    private readonly leaseOf: (gateway: ObjectKey) => string | undefined,
  ) {
    this.#spares = new Set(spareAddresses(own));
    const free = new Set(this.#spares);
    for (const [key, { addresses = [], wanted }] of gateways) {
      const [address = ''] = [...requestedAddresses(wanted), ...addresses];
      if (free.delete(address)) this.#reserved.set(key, address);
    }
    this.#free = [...free];
  }

  assign(gateway: ObjectKey, { wanted, parameters }: GatewayItem, claims: readonly Claim[]): AddressAssignment {
    if (parameters !== undefined)
      return {
        misplaced: {
          reason: 'InvalidParameters',
          message: `parameters of kind ${parameters} are not supported; remove spec.infrastructure.parametersRef`,
        },
      };
    const problem = this.#validateRequest(gateway, wanted);
    if (problem) return { misplaced: problem };
    const [requested] = requestedAddresses(wanted);
    const all =
      requested === undefined
        ? this.#candidatesOf(gateway)
        : [this.own.includes(requested) ? NODE_ADDRESSES : requested];
    const unsupported = claims.find(conflictsWithIngresses)?.listener;
    const candidates = unsupported ? all.filter((address) => address !== NODE_ADDRESSES) : all;
    if (unsupported && candidates.length === 0) return { misplaced: ingressPortConflict(unsupported) };
    const freeOf = (clash: Clash) => candidates.find((address) => !this.#holderOf(address, claims, clash));
    const found = freeOf(wantSameClients) ?? freeOf(cannotShare);
    if (found === undefined) return { holder: this.#holderOf(candidates[0]!, claims, cannotShare)! };
    for (const claim of claims) this.#recordClaim(found, claim);
    return found === NODE_ADDRESSES ? { ...(requested && { requested }) } : { address: found };
  }

  #candidatesOf(gateway: ObjectKey): readonly string[] {
    const leased = this.leaseOf(gateway);
    if (leased !== undefined) return [leased];
    const reserved = this.#reserved.get(gateway);
    return [...(reserved ? [reserved] : []), NODE_ADDRESSES, ...this.#free];
  }

  #validateRequest(gateway: ObjectKey, wanted: GatewayItem['wanted'] = []): AddressAssignment['misplaced'] {
    const unsupported = wanted.find(({ type = 'IPAddress' }) => type !== 'IPAddress');
    if (unsupported)
      return {
        reason: 'UnsupportedAddress',
        message: `address type ${unsupported.type} is not supported; use IPAddress`,
      };
    const values = requestedAddresses(wanted);
    const leased = this.leaseOf(gateway);
    const foreign = values.find((value) => value !== leased && !this.own.includes(value) && !this.#spares.has(value));
    if (foreign) return { reason: 'AddressNotUsable', message: `${foreign} is not an address of this cluster` };
    return values.length > 1
      ? { reason: 'AddressNotUsable', message: 'a Gateway can request only one address' }
      : undefined;
  }

  /** Finds a Gateway that conflicts with the claims at this address. */
  #holderOf(address: string, claims: readonly Claim[], clash: Clash): ObjectKey | undefined {
    for (const claim of claims) {
      const taken = this.#taken.get(`${address} ${claim.listener.port}`);
      if (taken && clash(taken, claim))
        return taken.byHostname.get(claim.hostname) ?? taken.byHostname.values().next().value;
    }
    return undefined;
  }

  #recordClaim(address: string, { gateway, hostname, listener: { port, protocol } }: Claim): void {
    const socketAddress = `${address} ${port}`;
    const taken: TakenPort = this.#taken.get(socketAddress) ?? {
      wire: wireProtocolOf(protocol),
      byHostname: new Map(),
      takers: new Set(),
    };
    this.#taken.set(socketAddress, taken);
    taken.byHostname.set(hostname, gateway);
    for (const name of matchingPatterns(hostname)) taken.takers.add(name);
  }
}

function conflictsWithIngresses({ listener: { port, protocol } }: Claim): boolean {
  const wire = wiresOfIngresses[port];
  return wire !== undefined && wire !== wireProtocolOf(protocol);
}

const ingressPortConflict = ({ port, protocol }: Claim['listener']): AddressAssignment['misplaced'] => ({
  reason: 'AddressNotUsable',
  message: `port ${port} on the nodes is shared with Ingresses and must use ${wiresOfIngresses[port]}, not ${protocol}`,
});

/** An address without a value requests any address. */
export const requestedAddresses = (wanted: GatewayItem['wanted'] = []): readonly string[] =>
  wanted.flatMap(({ value }) => value || []);
