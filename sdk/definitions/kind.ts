/** Kinds of API objects, and the types of their objects. */
import type { IObjectMeta } from '../../schemas/api/meta-v1.js';

/** Kubernetes' ObjectMeta. An object that was read from the cluster always has these fields. */
export interface Metadata extends IObjectMeta {
  name: string;
  uid: string;
  resourceVersion: string;
  creationTimestamp: string;
}

/** An object to write, as `of` returns it. */
export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: IObjectMeta;
}

/** A kind of object, such as `Deployment`. `Body` is an object without `apiVersion`, `kind` and `metadata`. */
export interface Kind<Body = unknown, Input = never> {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly namespaced: boolean;
  /** Builds an object to write: `ConfigMap.of('settings', { data })`. With `metadata.generateName`, pass `''`. */
  of(name: string, fields: Input & { readonly metadata?: Omit<IObjectMeta, 'name'> }): Manifest;
  /** @internal Never set. It carries the type. */
  readonly body?: Body;
}

/** An object that was read from the cluster: `ObjectOf<typeof Deployment>`. It is frozen, because it is shared. */
export type ObjectOf<K extends Kind> = K['body'] & { apiVersion: string; kind: string; metadata: Metadata };

/** The third argument of `kind`. */
export interface KindOptions {
  /** The resource's name in API paths. The default is the English plural of the kind, in lower case. */
  readonly plural?: string;
  /** The default is true. */
  readonly namespaced?: boolean;
}

type BodyOf<T> = Omit<T, 'apiVersion' | 'kind' | 'metadata'>;

/**
 * Refers to a kind that exists already, such as another project's custom resource:
 * `kind<{ spec: CertificateSpec }>('cert-manager.io/v1', 'Certificate')`.
 */
export function kind<T>(
  apiVersion: string,
  name: string,
  options: KindOptions = {},
): Kind<BodyOf<T>, Omit<BodyOf<T>, 'status'>> {
  return {
    apiVersion,
    kind: name,
    plural: options.plural ?? pluralOf(name.toLowerCase()),
    namespaced: options.namespaced ?? true,
    of: (objectName, { metadata, ...fields }) => ({
      apiVersion,
      kind: name,
      metadata: { ...metadata, ...(objectName && { name: objectName }) },
      ...fields,
    }),
  };
}

function pluralOf(name: string): string {
  if (/(s|x|z|ch|sh)$/.test(name)) return `${name}es`;
  return /[^aeiou]y$/.test(name) ? `${name.slice(0, -1)}ies` : `${name}s`;
}
