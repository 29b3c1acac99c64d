/** What a feature can add to the server processes. See README.md. */
import type { AddPlugins } from '../admission/default-plugins.js';
import type { Bus } from '../bus/bus.js';
import type { ServiceAccountTokens } from '../gateway/access/service-account-tokens.js';
import type { Contained } from '../runtime/containment/containment.js';
import type { KindCatalog } from '../runtime/kinds/kind-catalog.js';
import type { Clock } from '../runtime/process/clock.js';
import type { Random } from '../runtime/process/random.js';
import type { Controller } from '../runtime/reconcile/controller.js';
import type { NamespaceGuards } from '../runtime/reconcile/namespace-guards.js';
import type { SnapshotStore } from '../runtime/snapshots/snapshot-store.js';
import type { ResourceCaches } from '../runtime/views/resource-cache.js';
import type { ResourceClient } from '../runtime/writes/resource-client.js';
import type { CustomResourceDefinition } from '../schemas/custom/definition.js';
import type { FeatureFlags } from '../server/flags/feature-flags.js';
import type { ProcessContext } from '../server/process/process-ports.js';

export interface Feature {
  readonly name: string;
  /** Sets of CRDs, each of one API group. A set is installed when one of its types is first requested. */
  readonly definitions?: readonly (readonly CustomResourceDefinition[])[];
  /** Admission plugins, by their position among the default ones. */
  readonly plugins?: AddPlugins;
  /** Called once in each process that runs actors and controllers. Starts nothing. */
  host?(deps: HostDependencies): HostParts;
}

export interface HostDependencies extends Contained {
  readonly bus: Bus;
  readonly clock: Clock;
  readonly random: Random;
  readonly store: SnapshotStore;
  readonly caches: ResourceCaches;
  readonly kinds: KindCatalog;
  readonly guards: NamespaceGuards;
}

export interface HostParts {
  /** Returns new, unstarted controllers. A simulated host has no `process`. */
  controllers?(process: HostProcess | undefined): readonly Controller[];
}

/** What only a real host has: files, flags, and access to the API over HTTPS. */
export interface HostProcess extends ProcessContext {
  readonly name: string;
  readonly flags: FeatureFlags;
  readonly api: { url(): Promise<string>; caPem(): string };
  readonly tokens: ServiceAccountTokens;
  readonly client: ResourceClient;
}
