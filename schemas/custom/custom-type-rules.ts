/**
 * Prunes, defaults and validates the objects of one CRD version. The schema is compiled lazily, since most of a
 * cluster's custom resource types are never used.
 */
import { compileRules, type RulesValidator } from '../cel/rules/compile-rules.js';
import type { FieldError } from '../errors.js';
import type { CustomStructure, ScalePaths } from '../kinds/kind.js';
import { invalid } from '../meta/field-errors.js';
import { validateObjectMeta } from '../meta/metadata-validation.js';
import { dns1123Subdomain } from '../meta/names.js';
import type { KubeObject } from '../meta/object.js';
import { validateChange, validateValue } from './check-value.js';
import { withDefaults } from './defaults.js';
import type { JsonSchema } from './definition.js';
import { keyedListErrors } from './keyed-lists.js';
import { prune } from './prune.js';
import {
  normalizeMetadata,
  MalformedMetadataError,
  checkEmbeddedResources,
  normalizeEmbeddedMetadata,
} from './resource-metadata.js';
import { scaleSpecErrors, scaleStatusErrors } from './scale-rules.js';
import { HAS_RULES } from './schema-marks.js';
import { SchemaNode } from './schema-node.js';

/** Errors after which CEL rules are skipped, because they would only report follow-up errors. */
const BLOCKING: readonly string[] = [
  'FieldValueNotSupported',
  'FieldValueRequired',
  'FieldValueTooLong',
  'FieldValueTooMany',
  'FieldValueTypeInvalid',
];
const NOT_CHECKED =
  'some validation rules were not checked because the object was invalid; correct the existing errors to complete validation';

interface Compiled {
  readonly root: SchemaNode;
  readonly rules: RulesValidator | undefined;
}

export class CustomTypeRules {
  #compiled: Compiled | undefined;

  constructor(
    private readonly schema: JsonSchema,
    private readonly namespaced: boolean,
    private readonly scale: ScalePaths | undefined,
  ) {}

  get root(): SchemaNode {
    return this.#get().root;
  }

  #get(): Compiled {
    if (!this.#compiled) {
      const root = new SchemaNode(this.schema);
      this.#compiled = { root, rules: root.has & HAS_RULES ? compileRules(this.schema) : undefined };
    }
    return this.#compiled;
  }

  prune(object: KubeObject): ReturnType<CustomStructure['prune']> {
    const [unknown, inner]: [string[], string[]] = [[], []];
    try {
      const metadata = object.metadata && normalizeMetadata(object.metadata, 'metadata', unknown);
      const known = prune(object, this.root, true);
      const whole = normalizeEmbeddedMetadata(known.value, this.root, '', inner) as KubeObject;
      const isSame = metadata === object.metadata;
      return {
        object: isSame ? whole : { ...whole, metadata: metadata as KubeObject['metadata'] },
        unknown: [...unknown, ...known.unknown, ...inner.sort()],
      };
    } catch (error) {
      if (error instanceof MalformedMetadataError) return { object, unknown: [], error: error.message };
      throw error;
    }
  }

  /** Mutates the top level of the object only. Nested values may be shared, so they are copied. */
  applyDefaults(object: KubeObject): void {
    const filled = withDefaults(object, this.root);
    if (filled !== object) Object.assign(object, filled);
  }

  validate(object: KubeObject): FieldError[] {
    const { namespaced, root } = this;
    const errors = validateObjectMeta(object.metadata, { namespaced, nameRule: dns1123Subdomain, anyFinalizer: true });
    errors.push(...validateValue(object, root), ...this.#scaleErrors(object));
    checkEmbeddedResources(errors, object, root, '');
    errors.push(...keyedListErrors(object, root));
    return this.#withRuleErrors(errors, object);
  }

  /** Does not validate metadata. Invalid values that are unchanged are accepted (ratcheting). */
  validateUpdate(next: KubeObject, previous: KubeObject): FieldError[] {
    const errors = [...validateChange(next, previous, this.root), ...this.#scaleErrors(next)];
    checkEmbeddedResources(errors, next, this.root, '');
    errors.push(...this.#newListErrors(next, previous));
    return this.#withRuleErrors(errors, next, previous);
  }

  validateStatusUpdate(next: KubeObject, previous: KubeObject): FieldError[] {
    const node = this.root.schemaOf('status');
    const errors = node && 'status' in next ? validateChange(next['status'], previous['status'], node, 'status') : [];
    if (this.scale) errors.push(...scaleStatusErrors(next, this.scale));
    errors.push(...this.#newListErrors(next, previous));
    return this.#withRuleErrors(errors, next, previous);
  }

  #scaleErrors(object: KubeObject): FieldError[] {
    return this.scale ? [...scaleSpecErrors(object, this.scale), ...scaleStatusErrors(object, this.scale)] : [];
  }

  /** If the old object already had duplicate list items, no such errors are reported, not even new ones. */
  #newListErrors(next: KubeObject, previous: KubeObject): FieldError[] {
    const errors = keyedListErrors(next, this.root);
    return errors.length > 0 && keyedListErrors(previous, this.root).length === 0 ? errors : [];
  }

  #withRuleErrors(errors: FieldError[], next: KubeObject, previous?: KubeObject): FieldError[] {
    const { rules } = this.#get();
    if (!rules) return errors;
    if (errors.some(({ reason }) => BLOCKING.includes(reason))) return [...errors, invalid('<nil>', null, NOT_CHECKED)];
    return [...errors, ...rules.validate(next, previous).errors];
  }
}
