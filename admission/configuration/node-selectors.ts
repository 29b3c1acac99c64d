/** Parses the configuration of the PodNodeSelector admission plugin, which is unversioned. */
import { FieldReader } from '../../schemas/encoding/yaml/field-reader.js';
import { throwIfInvalid } from './admission-configuration.js';

const FIELD = 'podNodeSelectorPluginConfig';

/**
 * The node labels that pods may select, by namespace. `clusterDefaultNodeSelector` applies to namespaces without a node
 * selector annotation.
 */
export type NodeSelectors = Readonly<Record<string, string>>;

/** Throws AdmissionSettingsError. */
export function parseNodeSelectors(document: unknown): NodeSelectors {
  const reader = new FieldReader();
  const given = reader.fields(document, '', [FIELD])[FIELD] ?? {};
  const all = reader.fields(given, FIELD, Object.keys(given));
  const selectors = Object.entries(all).map(([name, text]) => [name, reader.text(text, `${FIELD}.${name}`)]);
  throwIfInvalid(reader);
  return Object.fromEntries(selectors);
}
