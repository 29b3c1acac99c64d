/** A host's copy of what all members export, and of the namespaces that only some members may share. */
import type { CacheEntry } from '../../../../runtime/views/resource-cache.js';
import { FEDERATION_NAMESPACE, MEMBER_KEY_ANNOTATION } from '../../../../schemas/federation/cluster-profile.js';
import { PERMITTED_CLUSTERS_ANNOTATION } from '../../../../schemas/federation/federated-namespace.js';
import type { MemberServices } from '../../../../schemas/multicluster/multicluster-service.js';
import { digestOfWork } from '../../../../schemas/messages/member-link.js';
import { checkMemberServices } from '../../../../schemas/messages/member-services-check.js';
import { compileLabelSelector, type LabelPredicate } from '../../../../schemas/meta/label-selector.js';
import { type KubeObject, splitKey } from '../../../../schemas/meta/object.js';
import { followType, loadOnce } from '../../../../actors/node-links/feeds/follow-type.js';
import type { HubObjects } from '../hub-objects.js';
import { RECORD_TYPE, type RecordSpec } from './record-definition.js';

export const idOf = ({ metadata: { uid, annotations } }: KubeObject): string =>
  digestOfWork(`${uid} ${annotations?.[MEMBER_KEY_ANNOTATION]}`);

/** A record that was damaged by hand counts as absent, so its member writes it again. */
function specOf(entry: CacheEntry | undefined): RecordSpec | undefined {
  try {
    const spec = entry?.object['spec'] as RecordSpec | undefined;
    return spec && { ...spec, services: checkMemberServices(spec.services, 'services') as MemberServices };
  } catch {
    return undefined;
  }
}

function predicateOf(selector: string): LabelPredicate {
  try {
    return compileLabelSelector(selector);
  } catch {
    return () => false;
  }
}

const instances = new WeakMap<HubObjects, ServiceRecords>();

export class ServiceRecords {
  readonly #records = new Map<string, RecordSpec>();
  readonly #restrictions = new Map<string, { readonly selector: string; readonly permits: LabelPredicate }>();
  readonly #listeners = new Set<(member: string | undefined) => void>();

  private constructor(readonly objects: HubObjects) {}

  static of(objects: HubObjects): ServiceRecords {
    if (!instances.has(objects)) instances.set(objects, new ServiceRecords(objects));
    return instances.get(objects)!;
  }

  readonly load = loadOnce(() =>
    followType(this.objects.caches, { type: RECORD_TYPE, isCustom: true }, (entries) => {
      for (const [key, entry] of entries) {
        const [{ namespace, name }, spec] = [splitKey(key), specOf(entry)];
        if (namespace !== FEDERATION_NAMESPACE) continue;
        if (spec) this.#records.set(name, spec);
        else this.#records.delete(name);
        this.#notify(name);
      }
    }),
  );

  /** Follows what else a feed depends on. A federation without exports never calls it. */
  readonly loadRules = loadOnce(async () => {
    await followType(this.objects.caches, { type: 'namespaces' }, (entries) => {
      for (const [name, entry] of entries)
        this.#restrict(name, entry?.object.metadata.annotations?.[PERMITTED_CLUSTERS_ANNOTATION] || undefined);
    });
    this.objects.onProfileChange((member) => this.#notify(member));
  });

  get isInUse(): boolean {
    return this.#records.size > 0;
  }

  names(): Iterable<string> {
    return this.#records.keys();
  }

  /** Returns undefined unless the member has written its record with its current key, since the store last started. */
  confirmed(member: string): RecordSpec | undefined {
    const record = this.#records.get(member);
    const profile = record && this.objects.profile(member);
    const isCurrent = record?.storeGeneration === this.objects.caches.loaded(RECORD_TYPE)?.storeGeneration;
    return profile && isCurrent && record.id === idOf(profile) ? record : undefined;
  }

  /** The current members whose stored records name this gateway key. */
  withGateway(fingerprint: string): string[] {
    return [...this.#records].flatMap(([name, { services }]) =>
      services.gateway?.fingerprint === fingerprint && this.objects.profile(name) ? name : [],
    );
  }

  has(member: string): boolean {
    return this.#records.has(member);
  }

  /** Returns those of the namespaces that do not permit all of these members. */
  barred(namespaces: ReadonlySet<string>, members: readonly string[]): string[] {
    const labelsOf = (member: string) =>
      Object.setPrototypeOf({ ...this.objects.profile(member)?.metadata.labels }, null);
    return [...this.#restrictions]
      .filter(([name, { permits }]) => namespaces.has(name) && !members.every((member) => permits(labelsOf(member))))
      .map(([name]) => name)
      .sort();
  }

  /** The listener receives undefined if a change concerns all members. */
  onChange(listener: (member: string | undefined) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #restrict(namespace: string, selector: string | undefined): void {
    if (selector === this.#restrictions.get(namespace)?.selector) return;
    if (selector === undefined) this.#restrictions.delete(namespace);
    else this.#restrictions.set(namespace, { selector, permits: predicateOf(selector) });
    this.#notify(undefined);
  }

  #notify(member: string | undefined): void {
    for (const listener of this.#listeners) listener(member);
  }
}
