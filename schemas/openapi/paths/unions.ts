/** The union types of the Kubernetes API (v1.36), which no npm package describes. */
import type { Json } from './document-schemas.js';

interface Union {
  /** Absent if the union has no discriminator field. */
  readonly discriminator?: string;
  readonly fields: readonly string[];
}

const unions: Readonly<Record<string, Union>> = {
  'core.v1.AppArmorProfile': { discriminator: 'type', fields: ['localhostProfile'] },
  'core.v1.PodSchedulingGroup': { fields: ['podGroupName'] },
  'core.v1.SeccompProfile': { discriminator: 'type', fields: ['localhostProfile'] },
  'flowcontrol.v1.LimitResponse': { discriminator: 'type', fields: ['queuing'] },
  'flowcontrol.v1.PriorityLevelConfigurationSpec': { discriminator: 'type', fields: ['exempt', 'limited'] },
  'flowcontrol.v1.Subject': { discriminator: 'kind', fields: ['group', 'serviceAccount', 'user'] },
};

export function unionOf(schema: string): Json {
  const name = schema.replace(/^io\.k8s\.api\./, '');
  if (!Object.hasOwn(unions, name)) return {};
  const { fields, ...discriminator } = unions[name]!;
  const values = fields.map((field) => [field, field.slice(0, 1).toUpperCase() + field.slice(1)]);
  return { 'x-kubernetes-unions': [{ ...discriminator, 'fields-to-discriminateBy': Object.fromEntries(values) }] };
}
