/**
 * CRDs like those that operators install: two versions, a schema of a few hundred fields, printer columns, a status
 * subresource and validation rules.
 */
const fieldsPerPart = 12;

const partOf = (depth: number): object => ({
  type: 'object',
  description: 'A part of what is wanted, with a sentence about it that people read.',
  properties: Object.fromEntries(
    Array.from({ length: fieldsPerPart }, (_, i) => [
      `field${i}`,
      i % 4 === 0 && depth > 0 ? partOf(depth - 1) : fieldOf(i),
    ]),
  ),
});

const fieldOf = (i: number): object => {
  if (i % 4 === 1)
    return { type: 'string', description: 'A name.', maxLength: 253, pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$' };
  if (i % 4 === 2) return { type: 'integer', format: 'int32', minimum: 0, default: i };
  return { type: 'array', items: { type: 'string', enum: ['one', 'two', 'three'] }, 'x-kubernetes-list-type': 'set' };
};

export const definitionGroup = 'bench.example.com';

/** Returns a CRD whose names are unique to `index`. */
export function definitionOf(index: number): object {
  const singular = `thing${index}`;
  const version = (name: string, storage: boolean) => ({
    name,
    served: true,
    storage,
    subresources: { status: {} },
    additionalPrinterColumns: [{ name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' }],
    schema: {
      openAPIV3Schema: {
        type: 'object',
        properties: {
          spec: {
            ...partOf(2),
            'x-kubernetes-validations': [
              { rule: '!has(self.field2) || self.field2 < 1000', message: 'field2 is too large' },
            ],
          },
          status: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
        },
      },
    },
  });
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${singular}s.${definitionGroup}` },
    spec: {
      group: definitionGroup,
      scope: 'Namespaced',
      names: { plural: `${singular}s`, singular, kind: `Thing${index}`, listKind: `Thing${index}List` },
      versions: [version('v1', true), version('v1beta1', false)],
    },
  };
}
