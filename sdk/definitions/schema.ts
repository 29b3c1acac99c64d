/** Schemas of custom resources. One schema yields both a TypeScript type and the OpenAPI schema of the CRD. */

/** `Value` is what an extension reads, with defaults filled in. `Input` is what it may write. */
export interface Schema<Value = unknown, Input = Value, Presence = 'required' | 'optional' | 'defaulted'> {
  /** @internal */
  readonly openApi: Readonly<Record<string, unknown>>;
  /** @internal */
  readonly presence: Presence;
  /** @internal Never set. It carries the types. */
  readonly types?: { readonly value: Value; readonly input: Input };
}

/** The options of every schema. */
export interface SchemaOptions<Input> {
  /** Shown by `kubectl explain`. */
  readonly description?: string;
  /** Filled in by the API server. The field is then optional to write, and always present when read. */
  readonly default?: Input;
  /** CEL rules that the API server enforces, such as `{ rule: 'self == oldSelf', message: 'is immutable' }`. */
  readonly rules?: readonly { readonly rule: string; readonly message?: string }[];
}

/** The options of `s.string`. */
export interface StringOptions extends SchemaOptions<string> {
  readonly minLength?: number;
  readonly maxLength?: number;
  /** A regular expression in RE2 syntax. */
  readonly pattern?: string;
  /** An OpenAPI format, such as `date-time`, `hostname` or `uri`. */
  readonly format?: string;
}

/** The options of `s.integer` and `s.number`. The limits are inclusive. */
export interface NumberOptions extends SchemaOptions<number> {
  readonly minimum?: number;
  readonly maximum?: number;
}

/** The options of `s.array`. */
export interface ArrayOptions<Input> extends SchemaOptions<readonly Input[]> {
  readonly minItems?: number;
  readonly maxItems?: number;
}

/** The type that a schema describes: `Infer<typeof schema>`. */
export type Infer<S extends Schema> = NonNullable<S['types']>['value'];
/** @internal */
export type InputOf<S extends Schema> = NonNullable<S['types']>['input'];

type Fields = Readonly<Record<string, Schema>>;
type Flat<T> = { [K in keyof T]: T[K] } & {};
type Named<F extends Fields, Presence> = { [K in keyof F]: F[K]['presence'] extends Presence ? K : never }[keyof F];
type ValueOfFields<F extends Fields> = Flat<
  { [K in Named<F, 'required' | 'defaulted'>]: Infer<F[K]> } & { [K in Named<F, 'optional'>]?: Infer<F[K]> }
>;
type InputOfFields<F extends Fields> = Flat<
  { [K in Named<F, 'required'>]: InputOf<F[K]> } & {
    [K in Named<F, 'optional' | 'defaulted'>]?: InputOf<F[K]> | undefined;
  }
>;
/** `D` is inferred from the option `default`. */
type WithDefault<Options, D> = Options & { readonly default?: D };
type Described<Value, Input, D> = Schema<Value, Input, [D] extends [never] ? 'required' : 'defaulted'>;

/** The schema builders. A field is required unless it has a default or is wrapped in `s.optional`. */
export interface SchemaBuilders {
  /** A string. */
  string<D extends string = never>(options?: WithDefault<StringOptions, D>): Described<string, string, NoInfer<D>>;
  /** A whole number. */
  integer<D extends number = never>(options?: WithDefault<NumberOptions, D>): Described<number, number, NoInfer<D>>;
  /** Any number. */
  number<D extends number = never>(options?: WithDefault<NumberOptions, D>): Described<number, number, NoInfer<D>>;
  /** True or false. */
  boolean<D extends boolean = never>(
    options?: WithDefault<SchemaOptions<boolean>, D>,
  ): Described<boolean, boolean, NoInfer<D>>;
  /** One of the given strings. */
  enum<const V extends string, D extends V = never>(
    values: readonly V[],
    options?: SchemaOptions<D>,
  ): Described<V, V, NoInfer<D>>;
  /** A list. */
  array<S extends Schema, D = never>(
    items: S,
    options?: WithDefault<ArrayOptions<InputOf<S>>, D>,
  ): Described<Infer<S>[], readonly InputOf<S>[], NoInfer<D>>;
  /** A map from any string to `values`. */
  record<S extends Schema, D = never>(
    values: S,
    options?: WithDefault<SchemaOptions<Record<string, InputOf<S>>>, D>,
  ): Described<Record<string, Infer<S>>, Record<string, InputOf<S>>, NoInfer<D>>;
  /** An object with these fields. With `{ default: {} }`, their defaults also apply if the object is omitted. */
  object<F extends Fields, D = never>(
    fields: F,
    options?: WithDefault<SchemaOptions<InputOfFields<F>>, D>,
  ): Described<ValueOfFields<F>, InputOfFields<F>, NoInfer<D>>;
  /** Any JSON value, which the API server stores without checking it. */
  unknown<D = never>(options?: SchemaOptions<D>): Described<unknown, unknown, NoInfer<D>>;
  /** Makes a field optional. */
  optional<S extends Schema>(schema: S): Schema<Infer<S>, InputOf<S>, 'optional'>;
}

/** Files run without a type check, and the API server would silently drop a field that has no schema. */
function openApiOf(schema: Schema | undefined, what: string): Schema['openApi'] {
  if (!schema?.openApi) throw new Error(`${what} must be a schema, such as s.string()`);
  return schema.openApi;
}

function describe(base: Record<string, unknown>, { rules, ...options }: SchemaOptions<unknown> = {}) {
  const openApi = { ...base, ...options, ...(rules && { 'x-kubernetes-validations': rules }) };
  return { openApi, presence: options.default === undefined ? 'required' : 'defaulted' } as never;
}

function describeObject(fields: Fields) {
  const entries = Object.entries(fields);
  const properties = Object.fromEntries(entries.map(([name, field]) => [name, openApiOf(field, `the field ${name}`)]));
  const required = entries.filter(([, { presence }]) => presence === 'required').map(([name]) => name);
  return { type: 'object', properties, ...(required.length > 0 && { required }) };
}

/** The `SchemaBuilders`: `s.object({ replicas: s.integer({ default: 1 }) })`. */
export const s: SchemaBuilders = {
  string: (options) => describe({ type: 'string' }, options),
  integer: (options) => describe({ type: 'integer' }, options),
  number: (options) => describe({ type: 'number' }, options),
  boolean: (options) => describe({ type: 'boolean' }, options),
  enum: (values, options) => describe({ type: 'string', enum: values }, options),
  array: (items, options) => describe({ type: 'array', items: openApiOf(items, 'the argument of s.array') }, options),
  record: (values, options) =>
    describe({ type: 'object', additionalProperties: openApiOf(values, 'the argument of s.record') }, options),
  object: (fields, options) => describe(describeObject(fields), options),
  unknown: (options) => describe({ 'x-kubernetes-preserve-unknown-fields': true }, options),
  optional: (schema) => ({ openApi: openApiOf(schema, 'the argument of s.optional'), presence: 'optional' }),
};
