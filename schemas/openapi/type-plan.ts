/** The type table compiled for normalization: one monomorphic object per field, with everything precomputed. */
import { goTypes, type ScalarCheck, scalarChecks, zeroValues } from './scalars.js';
import { type FieldShape, type ScalarType, typeNamed } from './table.js';

/** The OpenAPI document shows this struct without fields as arbitrary JSON. */
const EMPTY_STRUCT = 'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresourceStatus';

export class TypePlan {
  readonly #fields = new Map<string, FieldPlan>();
  #first: FieldPlan | undefined;
  /** For example `v1.Pod`. */
  readonly goType: string;
  /** For example `Pod`. */
  readonly goName: string;

  constructor(schema: string) {
    this.goType = goTypeOfSchema(schema);
    this.goName = this.goType.slice(this.goType.indexOf('.') + 1);
  }

  add(field: FieldPlan): void {
    this.#fields.set(field.name, field);
  }

  /**
   * Looks up the field that follows `previous` in an object; undefined for an unknown field. Objects of one type
   * usually have the same field order, so the successor from last time is tried first, at a tenth of the cost of a
   * lookup.
   */
  fieldAfter(previous: FieldPlan | undefined, name: string): FieldPlan | undefined {
    const guess = previous === undefined ? this.#first : previous.next;
    if (guess !== undefined && guess.name === name) return guess;
    const field = this.#fields.get(name);
    if (previous === undefined) this.#first = field;
    else previous.next = field;
    return field;
  }
}

export class FieldPlan {
  /** The field that followed this one in the last object. */
  next: FieldPlan | undefined = undefined;
  readonly shape: 'plain' | 'list' | 'map' | 'mapOfLists';
  /** The type of the value, of the list's items or of the map's values. */
  readonly type: ScalarType | 'object';
  /** The field is a plain string, for which any value is valid. */
  readonly isText: boolean;
  readonly dropZero: boolean;
  readonly isAlpha: boolean;
  /** The Go type of a single value. */
  readonly goType: string;
  /** The Go types of the field as a list and as a map. */
  readonly goListType: string;
  readonly goMapType: string;
  /** Checks a scalar value. Never called for an object. */
  readonly check: ScalarCheck;
  readonly #ref: string;
  readonly #zero: unknown;
  #typePlan: TypePlan | undefined;

  constructor(
    readonly name: string,
    field: FieldShape,
  ) {
    const { shape, type = 'any', goType, dropZero, alpha } = field;
    const ref = field.definition === EMPTY_STRUCT ? EMPTY_STRUCT : field.ref;
    this.shape = shape ?? 'plain';
    this.type = ref ? 'object' : type;
    this.isAlpha = alpha === true;
    this.isText = this.shape === 'plain' && this.type === 'string' && !this.isAlpha;
    this.dropZero = dropZero === true;
    const whole = goType?.startsWith('=') ? goType.slice(1) : undefined;
    this.goType = goType !== undefined && whole === undefined ? goType : goTypes[type];
    const item = ref ? goTypeOfSchema(ref) : (goType ?? goTypes[type]);
    this.goListType = whole ?? `[]${item}`;
    this.goMapType = whole ?? `map[string]${item}`;
    this.check = scalarChecks[type];
    this.#ref = ref ?? '';
    this.#zero = zeroValues[type];
  }

  /** Compiled lazily, because types can be recursive. */
  get typePlan(): TypePlan {
    this.#typePlan ??= planOf(this.#ref);
    return this.#typePlan;
  }

  /** The value that replaces a null list item or map value. */
  zero(): unknown {
    return this.type === 'object' ? {} : this.#zero;
  }
}

const plans = new Map<string, TypePlan>();

/** Throws if the type is not in the table. */
export function planOf(schema: string): TypePlan {
  const known = plans.get(schema);
  if (known) return known;
  const shape = schema === EMPTY_STRUCT ? { fields: {} } : typeNamed(schema);
  if (!shape) throw new Error(`type ${schema} is not in the OpenAPI type table`);
  const plan = new TypePlan(schema);
  for (const [name, field] of Object.entries(shape.fields)) plan.add(new FieldPlan(name, field));
  plans.set(schema, plan);
  return plan;
}

const goTypeOfSchema = (schema: string): string => schema.split('.').slice(-2).join('.');
