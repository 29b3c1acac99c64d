/** What the three types of extension have in common. */
import type { Kind, ObjectOf } from './kind.js';

/** A length of time. The fields are added up. */
export interface Duration {
  readonly days?: number;
  readonly hours?: number;
  readonly minutes?: number;
  readonly seconds?: number;
}

/** A label selector, as in a Deployment. */
export interface Selector {
  readonly matchLabels?: Readonly<Record<string, string>>;
  readonly matchExpressions?: readonly {
    readonly key: string;
    readonly operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
    readonly values?: readonly string[];
  }[];
}

/**
 * Names an object: `{ namespace, name }`, or only a name. The default namespace is that of the current object, so a
 * name from a user's spec cannot reach another namespace.
 */
export type Reference = string | { readonly name: string; readonly namespace?: string | undefined };

/** A part of a kind. With `namespace`, the extension needs permissions only there. */
export interface Source {
  readonly kind: Kind;
  readonly namespace?: string;
  /** Caches only the objects that match, which saves memory. */
  readonly selector?: Selector;
}

/** The settings of every extension. */
export interface Definition<External> {
  /** Names the extension's Deployment, service account and roles. A DNS label of at most 40 characters. */
  readonly name: string;
  /** The kinds that `get` and `list` read. They are watched and cached. */
  readonly reads?: readonly (Kind | Source)[];
  /** Creates the client of an external system, once in each process. Tests replace it with `test.fake`. */
  readonly external?: () => External;
}

/** What every extension's functions receive. */
export interface Context<External = unknown> {
  /**
   * Reads an object of a kind in `reads` from the cache, which may be slightly out of date. An operator or policy
   * runs again when the result changes.
   */
  readonly get: <K extends Kind>(kind: K, reference: Reference) => ObjectOf<K> | undefined;
  /** Like `get`, for all matching objects, sorted by namespace and name. Without `namespace`, in all namespaces. */
  readonly list: <K extends Kind>(kind: K, filter?: Selector & { readonly namespace?: string }) => ObjectOf<K>[];
  /** The result of the definition's `external`. */
  readonly external: External;
  /** Aborts when the call has taken too long, or the process has lost its leadership. Pass it to `fetch`. */
  readonly signal: AbortSignal;
  /** Writes a line to the extension's log. */
  readonly log: (message: string, fields?: Readonly<Record<string, unknown>>) => void;
}

/** @internal */
export type Awaitable<T> = T | Promise<T>;

/**
 * @internal The paths of the fields of `Actual` that `Expected` lacks. TypeScript does not check the results of
 * callbacks for excess properties, so a misspelt optional field would compile.
 */
export type UnknownFields<Actual, Expected, Prefix extends string = ''> = unknown extends Actual | Expected
  ? never
  : Actual extends readonly (infer Item)[]
    ? UnknownFields<Item, Extract<Expected, readonly unknown[]>[number], Prefix>
    : Actual extends object
      ? {
          [Field in keyof Actual & string]: UnknownField<Actual[Field], Extract<Expected, object>, Field, Prefix>;
        }[keyof Actual & string]
      : never;

type UnknownField<Value, Expected, Field extends string, Prefix extends string> = Field extends keyof Expected
  ? UnknownFields<Value, Expected[Field], `${Prefix}${Field}.`>
  : [Value] extends [undefined]
    ? never
    : `${Prefix}${Field}`;
