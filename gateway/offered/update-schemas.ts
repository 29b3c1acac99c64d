/** Keeps the stored schemas of Troupe's own CRDs at least at this version's revision. */
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import { customResourceDefinition } from '../../schemas/custom/custom-resource-definition.js';
import type { CustomResourceDefinition } from '../../schemas/custom/definition.js';
import { schemaRevisionOf, withSchemaRevision } from '../../schemas/custom/schema-revision.js';
import type { Bundle } from './bundles.js';

interface SchemaDependencies {
  readonly catalog: KindCatalog;
  readonly client: ResourceClient;
  readonly clock: Clock;
}

const RETRY_MS = 10_000;

export function updateSchemas(deps: SchemaDependencies, bundles: readonly Bundle[]): void {
  for (const current of bundles.flatMap(({ names }) => names)) if (schemaRevisionOf(current) > 0) follow(deps, current);
}

function follow({ catalog, client, clock }: SchemaDependencies, current: CustomResourceDefinition): void {
  const [{ name }, revision] = [current.metadata, schemaRevisionOf(current)];
  const updated = (stored: CustomResourceDefinition): CustomResourceDefinition | undefined =>
    schemaRevisionOf(stored) < revision
      ? withSchemaRevision(revision, {
          ...stored,
          spec: { ...stored.spec, versions: structuredClone(current.spec.versions) },
        })
      : undefined;
  let retry: Timer | undefined;
  const update = (): void => {
    const stored = catalog.customType(name)?.definition;
    if (!stored || schemaRevisionOf(stored) >= revision) return;
    client.update(customResourceDefinition.type, name, stored.metadata.uid, updated).catch(() => {
      retry?.cancel();
      retry = clock.after(RETRY_MS, update);
    });
  };
  catalog.onChange((type) => void (type === name && update()));
  update();
}
