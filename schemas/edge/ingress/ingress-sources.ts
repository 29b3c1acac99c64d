/** What Ingresses are made into a table from, and what is collected on the way. */
import type { IngressItem } from '../../messages/edge-feeds.js';
import type { ServiceItem } from '../../messages/service-feeds.js';
import type { ObjectKey } from '../../meta/object.js';
import type { EdgeUsers } from '../edge-filters.js';
import type { EdgeNote, PlannedPool } from '../edge-plan.js';
import { type ReadCertificate, readCertificate } from '../read-certificate.js';
import { byAge } from '../gateway/gateway-sources.js';
import { readUsers } from '../read-users.js';
import { type IngressSettings, ingressSettings } from './annotations/ingress-settings.js';

type Known<Item> = Pick<ReadonlyMap<string, Item>, 'get'>;

/** What is asked of a Service. */
export type EdgeService = Pick<ServiceItem, 'type' | 'ports' | 'gatewayIP' | 'announcer'>;

/** What a Secret may be for. */
export interface EdgeSecret {
  readonly certificate: ReadCertificate;
  readonly users: EdgeUsers['users'];
}

/** `data` of a Secret, in base64. */
export const edgeSecret = (data: Readonly<Record<string, string>> | undefined): EdgeSecret => ({
  certificate: readCertificate(data),
  users: readUsers(data),
});

export interface IngressSources {
  readonly ingresses: Iterable<readonly [ObjectKey, IngressItem]>;
  /** The names of those that we serve. */
  readonly classes: Pick<ReadonlySet<string>, 'has'>;
  readonly services: Known<EdgeService>;
  readonly secrets: Known<EdgeSecret>;
  readonly ports: { readonly http: number; readonly https: number };
}

export interface OwnIngress extends IngressItem {
  readonly key: ObjectKey;
  readonly namespace: string;
  readonly settings: IngressSettings;
}

/** Those that we serve, the oldest first. */
export function ownIngresses({ ingresses, classes }: IngressSources): OwnIngress[] {
  const own = Array.from(ingresses).filter(([, { className }]) => classes.has(className));
  return own.sort(byAge).map(([key, item]) => {
    const namespace = key.slice(0, key.indexOf('/'));
    return { ...item, key, namespace, settings: ingressSettings(item.annotations) };
  });
}

export class IngressDraft {
  readonly pools: Record<string, PlannedPool> = {};
  readonly #notes = new Map<string, EdgeNote>();

  constructor(readonly sources: IngressSources) {}

  /** Each once. */
  get notes(): EdgeNote[] {
    return [...this.#notes.values()];
  }

  warn({ key }: Pick<OwnIngress, 'key'>, reason: string, message: string): void {
    this.#notes.set(`${key} ${message}`, { kind: 'Ingress', key, reason, message });
  }
}
