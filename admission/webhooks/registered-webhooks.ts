/** The mutating or the validating webhooks, in call order, which is by origin and then by name. */
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import { AdmissionObjects, type StaticManifests } from '../admission-objects.js';
import { isExemptFromRules, findMatchingVersion } from '../matching/match-rules.js';
import { matchesSelectors } from '../matching/match-selectors.js';
import type { AdmissionRequest, WriteKind } from '../../runtime/writes/admission-plugin.js';
import type { AdmissionAuthorizer } from '../permissions/process-authorizer.js';
import type { Invocation, WebhookConfiguration } from './admission-webhook.js';

export interface WebhookRegistryDependencies {
  readonly caches: ResourceCaches;
  readonly lookup: ObjectLookup;
  readonly kinds: KindCatalog;
  readonly authorizer: AdmissionAuthorizer;
  readonly manifests?: StaticManifests | undefined;
}

export class RegisteredWebhooks {
  readonly #configurations: AdmissionObjects<WebhookConfiguration>;

  constructor(
    private readonly deps: WebhookRegistryDependencies,
    type: string,
  ) {
    this.#configurations = new AdmissionObjects(deps.caches, type, deps.manifests);
  }

  /** Whether any webhook may match such a write. True while the configurations are loading. */
  mayMatch(write: WriteKind): boolean {
    if (isExemptFromRules(write.definition, this.#versionsOf(write))) return false;
    const stored = this.#configurations.storedFor(write);
    return !stored || this.#matchRules(stored, write).length > 0;
  }

  /** Calls `listener` whenever the result of `mayMatch` may have changed. */
  onChange(listener: () => void): void {
    this.#configurations.onChange(listener);
    this.deps.kinds.onChange(listener);
  }

  /** Returns the webhooks whose rules match. `selects` checks their selectors and conditions. */
  async matching(write: WriteKind): Promise<readonly Invocation[]> {
    return this.#matchRules(
      this.#configurations.storedFor(write) ?? (await this.#configurations.loadFor(write)),
      write,
    );
  }

  /**
   * Whether the write matches the webhook's selectors and conditions. Throws NotFoundError if a needed namespace does
   * not exist, and ForbiddenError if a condition fails to evaluate, unless the failure policy is Ignore.
   */
  async selects(invocation: Invocation, request: AdmissionRequest): Promise<boolean> {
    const { webhook } = invocation;
    if (!(await matchesSelectors(webhook, request, this.deps.lookup))) return false;
    if (!webhook.matchConditions?.length) return true;
    // Loaded lazily, because most webhooks have no conditions and CEL is a lot of code.
    const { matchesWebhookConditions } = await import('./webhook-conditions.js');
    return matchesWebhookConditions(invocation, request, this.deps);
  }

  #matchRules(stored: readonly WebhookConfiguration[], write: WriteKind): readonly Invocation[] {
    const versions = this.#versionsOf(write);
    return [...this.#configurations.fromManifests, ...stored].flatMap(({ metadata, webhooks = [] }) =>
      webhooks.flatMap((webhook) => {
        const version = findMatchingVersion(webhook, write, versions);
        return version ? [{ webhook, version, id: `${metadata.name}/${webhook.name}` }] : [];
      }),
    );
  }

  #versionsOf({ definition }: WriteKind) {
    return this.deps.kinds.versionsOf(definition.type);
  }
}
