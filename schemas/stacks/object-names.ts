/** Derives Kubernetes names from Compose names. Claims are found by these names, so the rules must not change. */
import { createHash } from 'node:crypto';
import { dns1035Label, dns1123Label } from '../meta/names.js';

/** Leaves room for a hash within the 63 characters of a DNS label. */
const SLUG_LENGTH_MAX = 52;

export const hashOf = (text: string, length = 8): string =>
  createHash('sha256').update(text).digest('hex').slice(0, length);

/** Returns the nearest DNS label. Different names can have the same slug. */
export function slugOf(name: string): string {
  if (dns1123Label(name).length === 0) return name;
  const dashed = name.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-');
  return dashed.slice(0, SLUG_LENGTH_MAX).replaceAll(/^-|-$/g, '') || 'x';
}

const withHash = (slug: string, name: string): string => `${slug.slice(0, SLUG_LENGTH_MAX)}-${hashOf(name)}`;

/** Returns a DNS label that depends on this name alone, so that no other name can ever take it over. */
export const uniqueName = (name: string): string => (slugOf(name) === name ? name : withHash(slugOf(name), name));

export const isAnonymousClaim = (claim: string): boolean => claim.startsWith('anonymous.');

export const anonymousClaimPrefix = (service: string): string => `anonymous.${uniqueName(service)}.`;

/** For an anonymous volume of the file, and for a VOLUME of the image. */
export const anonymousClaimName = (service: string, path: string): string =>
  anonymousClaimPrefix(service) + hashOf(path);

/** The stacks `my_app` and `my-app` must not share their Services and Secrets. */
export const namespaceOf = (stack: string): string => uniqueName(stack);

/** Hands out the names of Services and workloads: `my_db` becomes `my-db`, and gets a hash only if that is taken. */
export class ServiceNames {
  readonly #taken: Set<string>;
  readonly #byService = new Map<string, string>();

  constructor(services: readonly string[]) {
    this.#taken = new Set(services.filter((name) => dns1035Label(name).length === 0));
    for (const name of this.#taken) this.#byService.set(name, name);
    for (const name of services.toSorted()) if (!this.#byService.has(name)) this.#byService.set(name, this.take(name));
  }

  of(service: string): string {
    return this.#byService.get(service)!;
  }

  /** Returns an unused name that resembles `wanted`. */
  take(wanted: string): string {
    const slug = slugOf(/^[a-z]/.test(slugOf(wanted)) ? wanted : `s-${wanted}`);
    let name = slug;
    while (this.#taken.has(name)) name = withHash(slug, `${wanted} ${name}`);
    this.#taken.add(name);
    return name;
  }
}
