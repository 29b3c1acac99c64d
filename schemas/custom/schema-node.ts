/**
 * A structural schema compiled for traversing objects: without documentation fields, and with everything precomputed.
 */
import { deepFreeze } from '../meta/deep-freeze.js';
import type { ValueSchema } from '../meta/value-schema.js';
import type { Junctions } from './check-junctions.js';
import { withDefaults } from './defaults.js';
import type { JsonSchema, ValidationRule } from './definition.js';
import { jsonOf, ownershipOf, UNKNOWN_VALUE } from './ownership.js';
import { resourceField } from './resource-values.js';
import { HAS_DEFAULTS, HAS_KEYED_LISTS, HAS_RESOURCES, HAS_RULES } from './schema-marks.js';
import { checksOf, type ValueChecks } from './value-checks.js';
import { acceptedKinds, formatOf, typeTextOf } from './value-types.js';

export class SchemaNode implements ValueSchema {
  readonly typeText: string;
  /** '' if the format does not apply to the type. */
  readonly format: string;
  /** The accepted kinds, as flags from json-kind.ts. Undefined accepts all. */
  readonly accepts: number | undefined;
  readonly nullable: boolean;
  /** x-kubernetes-preserve-unknown-fields */
  readonly keepsUnknown: boolean;
  /** x-kubernetes-embedded-resource: an API object nested in the object. */
  readonly isResource: boolean;
  readonly properties: ReadonlyMap<string, SchemaNode> | undefined;
  /** The schema for keys that are not in `properties`. True allows any value. */
  readonly additional: SchemaNode | boolean | undefined;
  readonly required: readonly string[] | undefined;
  readonly items: SchemaNode | undefined;
  readonly listType: JsonSchema['x-kubernetes-list-type'];
  readonly listMapKeys: readonly string[] | undefined;
  readonly checks: ValueChecks | undefined;
  readonly junctions: Junctions | undefined;
  readonly rules: readonly ValidationRule[] | undefined;
  readonly ownership: ValueSchema['ownership'];
  /** The properties that have a default. */
  readonly defaulted: readonly (readonly [name: string, node: SchemaNode])[] | undefined;
  /** Frozen, with nested defaults already applied. */
  readonly default: unknown;
  /** Flags from schema-marks.ts. */
  readonly has: number;
  readonly #isLoose: boolean;

  /**
   * `isLoose` is true if an enclosing schema preserves unknown fields, which server-side apply extends to all
   * descendants.
   */
  constructor(schema: JsonSchema, isLoose = false) {
    this.typeText = typeTextOf(schema);
    this.format = formatOf(schema);
    this.accepts = acceptedKinds(schema);
    this.nullable = schema.nullable === true;
    this.keepsUnknown = schema['x-kubernetes-preserve-unknown-fields'] === true;
    this.isResource = schema['x-kubernetes-embedded-resource'] === true;
    this.#isLoose = isLoose || this.keepsUnknown;
    const { properties, additionalProperties: additional, items } = schema;
    this.properties = properties && nodesOf(properties, this.#isLoose);
    this.additional = typeof additional === 'object' ? new SchemaNode(additional, this.#isLoose) : additional;
    this.required = schema.required;
    this.items = items && new SchemaNode(items, this.#isLoose);
    this.listType = schema['x-kubernetes-list-type'];
    this.listMapKeys = schema['x-kubernetes-list-map-keys'];
    this.checks = checksOf(schema, this.format);
    this.junctions = junctionsOf(schema);
    this.rules = schema['x-kubernetes-validations'];
    this.ownership = ownershipOf(schema);
    const defaulted = [...(this.properties ?? [])].filter(([, node]) => node.default !== undefined);
    this.defaulted = defaulted.length > 0 ? defaulted : undefined;
    this.has = this.#marks();
    this.default = schema.default === undefined ? undefined : deepFreeze(withDefaults(schema.default, this));
  }

  /** The schema by which a key's value is pruned, defaulted and validated; undefined if there is none. */
  schemaOf(name: string): SchemaNode | undefined {
    return this.properties?.get(name) ?? (typeof this.additional === 'object' ? this.additional : undefined);
  }

  /** The field path of a key in the object at `path`. Map keys are written in brackets. */
  pathOf(name: string, path: string): string {
    if (typeof this.additional === 'object' && !this.properties?.has(name)) return `${path}[${name}]`;
    return path ? `${path}.${name}` : name;
  }

  fieldOf(name: string): ValueSchema | undefined {
    const isOpen = this.additional ?? (this.#isLoose || !this.properties);
    const common = this.isResource ? resourceField(name) : undefined;
    return common ?? this.schemaOf(name) ?? (isOpen ? UNKNOWN_VALUE : undefined);
  }

  get isMap(): boolean {
    return typeof this.additional === 'object';
  }

  get json(): ValueSchema['json'] {
    return jsonOf(this.typeText);
  }

  get keys(): ValueSchema['keys'] {
    return this.listMapKeys?.map((name) => {
      const { default: value } = this.items?.schemaOf(name) ?? {};
      return value === undefined ? { name } : { name, default: value };
    });
  }

  #marks(): number {
    let marks = this.defaulted ? HAS_DEFAULTS : 0;
    if (this.isResource) marks |= HAS_RESOURCES;
    if (this.listType === 'set' || this.listType === 'map') marks |= HAS_KEYED_LISTS;
    if (this.rules?.length) marks |= HAS_RULES;
    for (const child of this.properties?.values() ?? []) marks |= child.has;
    const { additional, items } = this;
    if (typeof additional === 'object') marks |= marksOfParts(additional);
    return items ? marks | marksOfParts(items) : marks;
  }
}

/** The default of list items and map values counts too, because it replaces null. */
const marksOfParts = (node: SchemaNode): number => node.has | (node.default === undefined ? 0 : HAS_DEFAULTS);

function nodesOf(schemas: Readonly<Record<string, JsonSchema>>, isLoose: boolean): ReadonlyMap<string, SchemaNode> {
  return new Map(Object.entries(schemas).map(([name, schema]) => [name, new SchemaNode(schema, isLoose)]));
}

function junctionsOf({ anyOf = [], oneOf = [], allOf = [], not }: JsonSchema): Junctions | undefined {
  if (anyOf.length + oneOf.length + allOf.length === 0 && !not) return undefined;
  const nodes = (schemas: readonly JsonSchema[]) => schemas.map((schema) => new SchemaNode(schema));
  return { anyOf: nodes(anyOf), oneOf: nodes(oneOf), allOf: nodes(allOf), not: not && new SchemaNode(not) };
}
