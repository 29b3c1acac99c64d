/** The mutating or the validating webhooks, in call order, which is by configuration name. */
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import { type AdmissionObjects, admissionObjects, type StaticManifests } from '../admission-objects.js';
import { isExemptFromRules, findMatchingVersion } from '../matching/match-rules.js';
import { excludesNamespace, matchesSelectors } from '../matching/match-selectors.js';
import type { AdmissionRequest, PendingUpdate, WriteKind } from '../../runtime/writes/admission-plugin.js';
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
    this.#configurations = admissionObjects(deps.caches, type, deps.manifests);
  }

  /** Whether any webhook may match such a write. True while the configurations are loading. */
  mayMatch(write: WriteKind): boolean {
    if (isExemptFromRules(write.definition, this.#versionsOf(write))) return false;
    const current = this.#configurations.currentFor(write);
    return !current || this.#matchRules(current, write).length > 0;
  }

  /** Whether no webhook selects the update's namespace. */
  ignores(update: PendingUpdate): boolean {
    const current = this.#configurations.currentFor(update);
    const isExcluded = ({ webhook }: Invocation) => excludesNamespace(webhook, update.namespace, this.deps.caches);
    return current !== undefined && this.#matchRules(current, update).every(isExcluded);
  }

  /** Calls `listener` whenever the result of `mayMatch` may have changed. */
  onChange(listener: () => void): void {
    this.#configurations.onChange(listener);
    this.deps.kinds.onChange(listener);
  }

  /** Returns the webhooks whose rules match. `selects` checks their selectors and conditions. */
  async matching(write: WriteKind): Promise<readonly Invocation[]> {
    const current = this.#configurations.currentFor(write);
    return this.#matchRules(current ?? (await this.#configurations.loadFor(write)), write);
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

  #matchRules(configurations: readonly WebhookConfiguration[], write: WriteKind): readonly Invocation[] {
    const versions = this.#versionsOf(write);
    return configurations.flatMap(({ metadata, webhooks = [] }) =>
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
