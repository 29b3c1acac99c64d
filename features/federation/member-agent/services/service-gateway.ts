/** The port to a member's gateway, which carries connections between clusters. It asks its rules about each one. */
import type { ExportedPort, MemberGateway } from '../../../../schemas/multicluster/multicluster-service.js';
import type { ObjectKey } from '../../../../schemas/meta/object.js';

export interface GatewayKey {
  readonly certificatePem: string;
  readonly keyPem: string;
  readonly fingerprint: string;
}

/** One port of a multi-cluster Service. */
export interface Target extends Omit<ExportedPort, 'appProtocol'> {
  readonly service: ObjectKey;
}

export interface Backend {
  readonly address: string;
  readonly port: number;
}

/** Lists are in the order in which to try them. */
export interface GatewayRules {
  key(): GatewayKey;
  isPeer(fingerprint: string): boolean;
  /** Whether this member exports the Service to the peer. */
  isExportedTo(fingerprint: string, service: ObjectKey): boolean;
  /** The Services that are exported to the peer and have a ready endpoint. */
  readyFor(fingerprint: string): ObjectKey[];
  /** The endpoints for a peer's client. Empty unless the target is exported to that peer. */
  backendsFor(fingerprint: string, target: Target, client: string): Backend[];
  /** The gateways for a client in this cluster. */
  gatewaysFor(target: Target, client: string): MemberGateway[];
  /** Whether the address belongs to a pod or a node of this cluster. */
  isLocal(address: string): boolean;
}

export interface ServiceGateway {
  newKey(): GatewayKey;
  /** Returns this process's address on the way to a node. Sends nothing. */
  addressToward(node: string): Promise<string>;
  /** Accepts other members' gateways, and returns the port. Idempotent. */
  serve(address: string): Promise<number>;
  /** Accepts this cluster's clients for exactly these ports of the Service, and returns a port for each. Idempotent. */
  listen(address: string, service: ObjectKey, targets: readonly Target[]): Promise<number[]>;
  /** Returns the peer's `readyFor`. Rejects within seconds if the peer does not answer. */
  probe(gateway: MemberGateway): Promise<readonly ObjectKey[]>;
  /** Closes the connections that the rules no longer allow. */
  enforce(): void;
  close(): void;
}

export type OpenGateway = (rules: GatewayRules) => Promise<ServiceGateway>;
