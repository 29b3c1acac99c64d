/** The types of objects and their parts as a kind's rules see them: decoded, but not yet validated. */
import type { IJob } from '../api/batch-v1.js';
import type { IPersistentVolumeClaim, IPod } from '../api/core-v1.js';
import type { ObjectMeta } from '../meta/object.js';

/**
 * A type of schemas/api before validation. Decoding has checked the JSON types, but a required field may be
 * missing and an enumeration may hold an unknown string. Maps of strings, such as labels, keep their type.
 */
export type Input<T> = T extends string
  ? string
  : T extends readonly (infer Item)[]
    ? readonly Input<Item>[]
    : T extends object
      ? string extends keyof T
        ? T
        : { -readonly [Field in keyof T]?: Input<T[Field]> }
      : T;

/** A whole object before its defaults are set. */
export type InputObject<T> = Omit<Input<T>, 'apiVersion' | 'kind' | 'metadata'> & {
  apiVersion: string;
  kind: string;
  metadata: ObjectMeta;
};

/** `T` with fields that the defaults have set, or that the caller has checked. */
export type With<T, Field extends keyof T> = T & { [Present in Field]-?: NonNullable<T[Present]> };

/** A whole object of a kind whose defaults always set `spec`. */
export type DefaultedObject<T extends { spec?: object }> = InputObject<T> & { spec: Input<NonNullable<T['spec']>> };

export type PodInput = DefaultedObject<IPod>;
export type JobInput = DefaultedObject<IJob>;
export type ClaimInput = DefaultedObject<IPersistentVolumeClaim>;

export interface HasMetadata {
  readonly metadata: ObjectMeta;
}
