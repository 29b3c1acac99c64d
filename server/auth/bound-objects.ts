/** A bound service account token is valid only while the object that it is bound to exists. */
import 'reflect-metadata';
import { inject, injectable } from 'tsyringe';
import { SecretTokenUse } from '../../gateway/access/secret-token-use.js';
import type { BoundObjectCheck } from '../../gateway/access/service-account-tokens.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import { keyOf } from '../../schemas/meta/object.js';
import { ComponentClients } from '../wiring/component-clients.js';
import { PORTS, type WiringPorts } from '../wiring/wiring-ports.js';

/** An object held by finalizers counts as deleted this long after its deletionTimestamp. */
const LEEWAY_MS = 60_000;

/** When each object stops validating tokens. Cached by entry, because every request with a token checks it. */
const expiries = new WeakMap<CacheEntry, number>();

function expiryMs(entry: CacheEntry): number {
  const known = expiries.get(entry);
  if (known !== undefined) return known;
  const { deletionTimestamp } = entry.object.metadata;
  const end = deletionTimestamp ? Date.parse(deletionTimestamp) + LEEWAY_MS : Number.POSITIVE_INFINITY;
  expiries.set(entry, end);
  return end;
}

@injectable()
export class BoundObjectChecker {
  constructor(
    @inject(PORTS) private readonly ports: WiringPorts,
    @inject(TypeCaches) private readonly caches: TypeCaches,
    @inject(ComponentClients) private readonly clients: ComponentClients,
  ) {}

  /** Returns the check that token verification calls for each bound object. */
  createCheck(): BoundObjectCheck {
    const { caches } = this;
    const { clock } = this.ports;
    const use = new SecretTokenUse(this.clients.clientFor('gateway'), clock);
    return async (type, namespace, name, uid) => {
      const entry = (await caches.of(type)).get(keyOf(namespace, name));
      if (entry?.uid !== uid || clock.now() > expiryMs(entry)) return false;
      return type !== 'secrets' || use.allows(entry);
    };
  }
}
