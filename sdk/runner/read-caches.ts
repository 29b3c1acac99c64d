/** The caches of an extension's `reads`. They record who read what, so that a change can run those readers again. */
import { compileSelector } from '../../schemas/meta/label-selector.js';
import { type KubeObject, keyOf, type ObjectKey, splitKey } from '../../schemas/meta/object.js';
import type { Context, Reference, Selector } from '../definitions/context.js';
import type { Extension } from '../definitions/extension.js';
import type { Kind } from '../definitions/kind.js';
import { rejectUnknownFields } from '../manifests/field-checks.js';
import { isSameKind, readSourcesOf } from '../manifests/names.js';
import { ObjectCache } from './object-cache.js';
import type { ExtensionPorts } from './ports.js';

type Predicate = (object: KubeObject) => boolean;

/** The object for which an extension's function is called. */
interface Subject {
  readonly key: string;
  readonly namespace?: string | undefined;
  readonly signal: AbortSignal;
}

/** Adds the current object's namespace to a reference that has none. */
export function resolveKey(kind: Kind, reference: Reference, fallback: string | undefined): ObjectKey {
  const { name, namespace = fallback }: Exclude<Reference, string> =
    typeof reference === 'string' ? { name: reference } : { ...reference };
  if (typeof name !== 'string' || `${namespace}${name}`.includes('/'))
    throw new Error(`${JSON.stringify(reference)} does not name a ${kind.kind}: pass a name, or { namespace, name }`);
  if (!kind.namespaced) return name;
  if (!namespace) throw new Error(`${kind.kind} ${JSON.stringify(name)} needs a namespace: pass { namespace, name }`);
  return keyOf(namespace, name);
}

/** `key` is an object's, or `namespace/` for a list in a namespace, or `/` for a list in all. */
const topicOf = ({ apiVersion, kind }: Kind, key: string) => `${apiVersion} ${kind} ${key}`;

export class ReadCaches {
  readonly caches: readonly ObjectCache[];
  readonly #readersByTopic = new Map<string, Map<string, Predicate[]>>();
  readonly #topicsByReader = new Map<string, Set<string>>();

  constructor(
    extension: Extension,
    private readonly ports: ExtensionPorts,
    private readonly onChange: (reader: string) => void = () => {},
  ) {
    this.caches = readSourcesOf(extension).map(
      (source) => new ObjectCache(source, ports, (key, ...states) => this.#notify(source.kind, key, states)),
    );
  }

  /** Without a `reader`, nothing is recorded. */
  context(subject: Subject, reader?: string): Context {
    const get = (kind: Kind, reference: Reference) => {
      const key = resolveKey(kind, reference, subject.namespace);
      const caches = this.#cachesOf(kind, splitKey(key).namespace);
      this.#record(reader, topicOf(kind, key), () => true);
      return caches.map(({ objects }) => objects.get(key)).find(Boolean);
    };
    const list = (kind: Kind, filter: Selector & { readonly namespace?: string } = {}) => {
      rejectUnknownFields(filter, ['namespace', 'matchLabels', 'matchExpressions'], 'the filter of list');
      const [namespace, matches] = [kind.namespaced ? filter.namespace : undefined, compileSelector(filter)];
      const selects: Predicate = ({ metadata }) =>
        (!namespace || metadata.namespace === namespace) && matches(metadata.labels);
      const found = new Map<ObjectKey, KubeObject>();
      for (const { objects } of this.#cachesOf(kind, namespace))
        for (const [key, object] of objects) if (selects(object)) found.set(key, object);
      this.#record(reader, topicOf(kind, `${namespace ?? ''}/`), selects);
      return [...found.keys()].sort().map((key) => found.get(key)!);
    };
    const log: Context['log'] = (message, fields) => this.ports.logger.info({ key: subject.key, ...fields }, message);
    return { get, list, log, external: this.ports.external, signal: subject.signal } as Context;
  }

  forget(reader: string): void {
    for (const topic of this.#topicsByReader.get(reader) ?? []) {
      const readers = this.#readersByTopic.get(topic)!;
      readers.delete(reader);
      if (readers.size === 0) this.#readersByTopic.delete(topic);
    }
    this.#topicsByReader.delete(reader);
  }

  /** Throws if nothing is cached there, because an empty result would be mistaken for the truth. */
  #cachesOf(kind: Kind, namespace: string | undefined): ObjectCache[] {
    const caches = this.caches.filter(
      ({ source }) =>
        isSameKind(source.kind, kind) && (!source.namespace || !namespace || source.namespace === namespace),
    );
    if (caches.length > 0) return caches;
    throw new Error(`cannot read ${kind.plural}${namespace ? ` in ${namespace}` : ''}: add ${kind.kind} to reads`);
  }

  #record(reader: string | undefined, topic: string, selects: Predicate): void {
    if (reader === undefined) return;
    const readers = this.#readersByTopic.get(topic) ?? new Map<string, Predicate[]>();
    const predicates = readers.get(reader) ?? [];
    predicates.push(selects);
    this.#readersByTopic.set(topic, readers.set(reader, predicates));
    this.#topicsByReader.set(reader, (this.#topicsByReader.get(reader) ?? new Set<string>()).add(topic));
  }

  #notify(kind: Kind, key: ObjectKey, states: readonly (KubeObject | undefined)[]): void {
    for (const topic of new Set([key, `${splitKey(key).namespace ?? ''}/`, '/']))
      for (const [reader, predicates] of this.#readersByTopic.get(topicOf(kind, topic)) ?? [])
        if (states.some((state) => state && predicates.some((selects) => selects(state)))) this.onChange(reader);
  }
}
