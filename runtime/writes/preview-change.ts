/** Runs the resource actor's rules in the client to compute the result of a write. Nothing is committed. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { Create, Patch, Replace, Written } from '../../schemas/messages/resource.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import type { ResourceBehaviour, ResourceContext, ObjectVersion } from '../host/resource-host.js';

export type Rules = Pick<ResourceBehaviour, 'handle'>;

export type Change =
  | { readonly method: 'create'; readonly message: Create }
  | { readonly method: 'replace'; readonly message: Replace }
  | { readonly method: 'patch'; readonly message: Patch };

export interface Outcome {
  readonly object: KubeObject;
  /** The JSON of its managedFields. Undefined if the write changes nothing or still needs an allocation. */
  readonly managers: string | undefined;
  readonly warnings: readonly string[];
}

const NOTHING = new Uint8Array();

class PreviewContext implements ResourceContext {
  managers: string | undefined;

  constructor(
    readonly definition: KindDefinition,
    readonly key: ObjectKey,
    readonly current: ObjectVersion | undefined,
    readonly versions: ResourceContext['versions'],
    readonly isDraft: boolean,
  ) {}

  async put(object: KubeObject, managers: string): Promise<ObjectVersion> {
    this.managers = managers;
    return { uid: object.metadata.uid, resourceVersion: '', bytes: NOTHING, object };
  }

  remove(last: KubeObject, managers: string): Promise<ObjectVersion> {
    return this.put(last, managers);
  }

  /** No check is needed, because the real write is conditional on the version seen here. */
  async check(): Promise<void> {}
}

/**
 * With `isDraft`, returns the merged and defaulted object without validating it. A Service whose addresses are not
 * allocated yet is also returned before validation. Throws what the actor would throw.
 */
export async function previewChange(
  rules: Rules,
  { method, message }: Change,
  about: Pick<ResourceContext, 'definition' | 'key' | 'current' | 'versions'>,
  isDraft = false,
): Promise<Outcome> {
  const context = new PreviewContext(about.definition, about.key, about.current, about.versions, isDraft);
  const { stored, warnings } = (await rules.handle(
    method,
    { ...message, dryRun: false, isBrief: false },
    context,
  )) as Written;
  return { object: stored.object, managers: context.managers, warnings };
}
