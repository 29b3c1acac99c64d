/** The mutating or the validating webhooks, in call order, which is by configuration name. */
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { KnownObjects } from '../../runtime/writes/known-objects.js';
import { type Followed, followedObjects } from '../followed.js';
import { isBeyondRules, ruledVersion } from '../matching/ruled-version.js';
import { isSelected } from '../matching/selected.js';
import type { AdmissionRequest, WriteKind } from '../../runtime/writes/plug-in.js';
import type { Rights } from '../permissions/process-rights.js';
import type { Invocation, WebhookConfiguration } from './admission-webhook.js';

export interface RegistryParts {
  readonly caches: ResourceCaches;
  readonly known: KnownObjects;
  readonly kinds: KindCatalog;
  readonly rights: Rights;
}

export class RegisteredWebhooks {
  readonly #configurations: Followed<readonly WebhookConfiguration[]>;

  constructor(
    private readonly parts: RegistryParts,
    type: string,
  ) {
    this.#configurations = followedObjects(parts.caches, type);
  }

  /** Whether any webhook may match such a write. True while the configurations are loading. */
  mayMean(write: WriteKind): boolean {
    if (isBeyondRules(write.definition, this.#versionsOf(write))) return false;
    const { known } = this.#configurations;
    return !known || this.#ruled(known, write).length > 0;
  }

  /** Calls `listener` whenever the result of `mayMean` may have changed. */
  onChange(listener: () => void): void {
    this.#configurations.onChange(listener);
    this.parts.kinds.onChange(listener);
  }

  /** Returns the webhooks whose rules match. `selects` checks their selectors and conditions. */
  async ruling(write: WriteKind): Promise<readonly Invocation[]> {
    const { known } = this.#configurations;
    return this.#ruled(known ?? (await this.#configurations.load()), write);
  }

  /**
   * Whether the write matches the webhook's selectors and conditions. Throws NotFoundError if a needed namespace does
   * not exist, and ForbiddenError if a condition fails to evaluate, unless the failure policy is Ignore.
   */
  async selects(invocation: Invocation, request: AdmissionRequest): Promise<boolean> {
    const { webhook } = invocation;
    if (!(await isSelected(webhook, request, this.parts.known))) return false;
    if (!webhook.matchConditions?.length) return true;
    // Loaded lazily, because most webhooks have no conditions and CEL is a lot of code.
    const { wants } = await import('./wants.js');
    return wants(invocation, request, this.parts);
  }

  #ruled(configurations: readonly WebhookConfiguration[], write: WriteKind): readonly Invocation[] {
    const versions = this.#versionsOf(write);
    return configurations.flatMap(({ metadata, webhooks = [] }) =>
      webhooks.flatMap((webhook) => {
        const version = ruledVersion(webhook, write, versions);
        return version ? [{ webhook, version, id: `${metadata.name}/${webhook.name}` }] : [];
      }),
    );
  }

  #versionsOf({ definition }: WriteKind) {
    return this.parts.kinds.versionsOf(definition.type);
  }
}
