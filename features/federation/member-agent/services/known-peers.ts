/** What the agent has accepted about the other members. It is saved in the member, so it outlasts a hub outage. */
import { gunzipSync, gzipSync } from 'node:zlib';
import { AGENT_NAMESPACE } from '../../../../schemas/federation/membership.js';
import type { ClusterExport } from '../../../../schemas/multicluster/merge-exports.js';
import type { MemberServices } from '../../../../schemas/multicluster/multicluster-service.js';
import type { PeerItem } from '../../../../schemas/messages/member-services.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import { keyOf, type KubeObject, type ObjectKey } from '../../../../schemas/meta/object.js';
import type { MemberApi } from '../member-api.js';

const LABEL = 'troupe.dev/service-peer';
const SECRET = { apiVersion: 'v1', kind: 'Secret' };

export interface Peer extends PeerItem {
  readonly services: MemberServices;
}

export const serviceKeysOf = (peer: Peer | undefined): ObjectKey[] =>
  (peer?.services.exports ?? []).map(({ namespace, name }) => keyOf(namespace, name));

/** An item without exports says nothing about them, but still revokes. */
function acceptedOf(item: PeerItem | undefined, known: Peer | undefined): Peer | undefined {
  const services = item?.services ?? (item?.id === known?.id ? known?.services : undefined);
  if (!item || !services) return undefined;
  const exports = services.exports.filter(({ namespace }) => !item.barred.includes(namespace));
  const isSilent = exports.some(({ slices }) => slices) ? item.isSilent : undefined;
  return { ...item, isSilent, services: { ...services, exports } };
}

/** The hub sends a damaged one again. */
function unpack({ metadata, data }: KubeObject): [string, Peer][] {
  try {
    const peer = JSON.parse(gunzipSync(Buffer.from(data.peer, 'base64')).toString()) as Peer;
    return Array.isArray(peer.services.exports) ? [[metadata.labels![LABEL]!, peer]] : [];
  } catch {
    return [];
  }
}

interface Index {
  readonly exports: ReadonlyMap<string, readonly ClusterExport[]>;
  readonly peers: ReadonlyMap<string | undefined, readonly Peer[]>;
  /** The headless Services that have an endpoint at each address. */
  readonly services: ReadonlyMap<string, readonly (readonly [address: string, key: ObjectKey])[]>;
}

export class KnownPeers {
  readonly all = new Map<string, Peer>();
  #index: Index | undefined;

  constructor(
    private readonly api: MemberApi,
    private readonly onChange: (name: string, before: Peer | undefined) => void,
  ) {}

  async load(): Promise<void> {
    const secrets = await this.api.list({ ...SECRET, namespace: AGENT_NAMESPACE, label: LABEL });
    for (const [name, peer] of secrets.flatMap(unpack)) this.#set(name, peer);
  }

  /** Saves each change before it takes effect, so that a restart never reverts one. */
  async accept(items: ReadonlyMap<string, PeerItem>): Promise<void> {
    for (const name of new Set([...this.all.keys(), ...items.keys()])) {
      const peer = acceptedOf(items.get(name), this.all.get(name));
      if (deepEqual(peer, this.all.get(name))) continue;
      const metadata = { name: `peer-${name}`, namespace: AGENT_NAMESPACE, labels: { [LABEL]: name } };
      const data = peer && { peer: gzipSync(JSON.stringify(peer)).toString('base64') };
      await (data ? this.api.apply({ ...SECRET, metadata, data }) : this.api.delete({ ...SECRET, metadata }));
      this.#set(name, peer);
    }
  }

  serviceKeys(): Iterable<ObjectKey> {
    return this.#indexed().exports.keys();
  }

  exportsOf(key: ObjectKey): readonly ClusterExport[] {
    return this.#indexed().exports.get(key) ?? [];
  }

  /** There are several only if a member has published another's fingerprint, which must not lock that one out. */
  withFingerprint(fingerprint: string): readonly Peer[] {
    return this.#indexed().peers.get(fingerprint) ?? [];
  }

  servicesAt(address: string): ObjectKey[] {
    return (this.#indexed().services.get(address) ?? []).map(([, key]) => key);
  }

  #set(name: string, peer: Peer | undefined): void {
    const before = this.all.get(name);
    if (peer) this.all.set(name, peer);
    else this.all.delete(name);
    this.#index = undefined;
    this.onChange(name, before);
  }

  #indexed(): Index {
    if (this.#index) return this.#index;
    const exports = [...this.all].flatMap(([cluster, { services }]) =>
      services.exports.map((service) => ({ cluster, service })),
    );
    const keyOfExport = ({ service }: ClusterExport) => keyOf(service.namespace, service.name);
    const addresses = exports.flatMap((one) =>
      (one.service.slices ?? []).flatMap(({ endpoints }) =>
        endpoints.map(({ address }) => [address, keyOfExport(one)] as const),
      ),
    );
    return (this.#index = {
      exports: Map.groupBy(exports, keyOfExport),
      peers: Map.groupBy(this.all.values(), ({ services }) => services.gateway?.fingerprint),
      services: Map.groupBy(addresses, ([address]) => address),
    });
  }
}
