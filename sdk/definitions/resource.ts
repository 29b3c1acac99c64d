/** Custom resources that an extension defines. */
import { type Kind, type KindOptions, kind } from './kind.js';
import type { Infer, InputOf, Schema } from './schema.js';

/** The third argument of `resource`. */
export interface ResourceDefinition<Spec extends Schema, Status extends Schema> extends KindOptions {
  /** The desired state, which users write. */
  readonly spec: Spec;
  /** What the operator reports. The SDK adds the fields `observedGeneration` and `timers`. */
  readonly status?: Status;
  /** Shown by `kubectl explain`. */
  readonly description?: string;
  /** Abbreviations for kubectl. */
  readonly shortNames?: readonly string[];
  /** The columns of `kubectl get`, such as `{ Ready: 'status.ready' }`. */
  readonly columns?: Readonly<Record<string, `${'spec' | 'status'}.${string}`>>;
}

/** A kind whose CustomResourceDefinition is deployed with its operator. */
export interface Resource<Spec extends Schema = Schema, Status extends Schema = Schema>
  extends Kind<
    { spec: Infer<Spec>; status?: Partial<Infer<Status>> & { observedGeneration?: number } },
    { spec: InputOf<Spec> }
  > {
  /** @internal */
  readonly definition: ResourceDefinition<Spec, Status>;
}

/** Defines a custom resource with one version: `resource('example.dev/v1', 'Preview', { spec, status })`. */
export function resource<Spec extends Schema<object>, Status extends Schema<object> = Schema<object, never>>(
  apiVersion: `${string}.${string}/${string}`,
  name: string,
  definition: ResourceDefinition<Spec, Status>,
): Resource<Spec, Status> {
  return { ...kind<never>(apiVersion, name, definition), definition } as unknown as Resource<Spec, Status>;
}
