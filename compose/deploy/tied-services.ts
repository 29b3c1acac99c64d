/** Finds the services whose earlier version does not work beside the later version of another. Pure. */
import type { KubeObject } from '../../schemas/meta/object.js';
import { networkLabel, SHARED_NETWORK_PREFIX } from '../../schemas/stacks/stack-labels.js';
import type { Manifest } from '../convert/conversion.js';
import { type Change, servicesOf } from './revisions.js';
import { idOf, isWorkload, serviceOf } from './stack-objects.js';
import { templateOf } from './stamp-workloads.js';

type Described = Manifest | KubeObject;
type ByService = ReadonlyMap<string | undefined, readonly Described[]>;

interface ServiceSpec {
  readonly type?: string;
  readonly ports?: readonly { readonly port: number; readonly protocol?: string }[];
}

const NETWORK_PREFIXES = [networkLabel('x').slice(0, -1), SHARED_NETWORK_PREFIX];

/** Domains and published ports. */
export function entrancesOf(object: Described): string[] {
  if (object.kind === 'Ingress') return [idOf(object)];
  if (isWorkload(object))
    return (templateOf(object).spec!.containers[0]!.ports ?? []).flatMap(({ hostPort, protocol = 'TCP' }) =>
      hostPort ? `${hostPort}/${protocol}` : [],
    );
  const { type, ports = [] } = (object['spec'] ?? {}) as ServiceSpec;
  return type === 'LoadBalancer' ? ports.map(({ port, protocol = 'TCP' }) => `${port}/${protocol}`) : [];
}

const networksOf = (object: Described): string[] =>
  Object.keys((isWorkload(object) && templateOf(object).metadata?.labels) || {}).filter((key) =>
    NETWORK_PREFIXES.some((prefix) => key.startsWith(prefix)),
  );

function share(
  keysOf: (object: Described) => string[],
  a: readonly Described[] = [],
  b: readonly Described[] = [],
): boolean {
  const keys = new Set(a.flatMap(keysOf));
  return b.flatMap(keysOf).some((key) => keys.has(key));
}

export class ServiceTies {
  readonly #changed: readonly string[];
  readonly #before: ByService;
  readonly #after: ByService;

  /** `after` are the stack's objects after `changes`. */
  constructor(changes: readonly Change[], after: readonly Described[]) {
    this.#changed = servicesOf(changes);
    this.#before = Map.groupBy(
      changes.flatMap(({ before }) => before ?? []),
      serviceOf,
    );
    this.#after = Map.groupBy(after, serviceOf);
  }

  /** The services from which this one has taken a domain or a published port. */
  predecessorsOf(name: string): string[] {
    return this.#changed.filter((other) => other !== name && this.#hasTaken(name, other));
  }

  /** Adds the services that must be rolled back with `names`, as far as `isAllowed`. */
  extend(names: readonly string[], isAllowed: (name: string) => boolean = () => true): string[] {
    const all = new Set(names);
    for (const name of all)
      for (const other of this.#changed)
        if (!all.has(other) && this.#needs(name, other) && isAllowed(other)) all.add(other);
    return [...all];
  }

  #hasTaken(name: string, from: string): boolean {
    return share(entrancesOf, this.#after.get(name), this.#before.get(from));
  }

  #needs(name: string, other: string): boolean {
    if (this.#hasTaken(name, other) || this.#hasTaken(other, name)) return true;
    const reaches = (version: ByService) => share(networksOf, this.#before.get(name), version.get(other));
    return this.#after.get(other)?.some(isWorkload) === true && reaches(this.#before) && !reaches(this.#after);
  }
}

export const tiedText = (names: readonly string[]): string =>
  `the earlier version may not work unless you also roll back ${names.join(', ')}, whose domains, ports or networks changed with it`;
