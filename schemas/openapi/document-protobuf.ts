/**
 * Encodes the v2 document as protobuf (gnostic's `openapi.v2.Document`), which kubectl requests when it validates a
 * `kind: List`, and Helm before most operations.
 */

// biome-ignore lint/suspicious/noExplicitAny: a document as parsed from JSON
type Value = any;
/** Bytes as a Latin-1 string. A large CRD has a million pieces, and a buffer for each costs seconds. */
type Bytes = string;
type Encode = (value: Value) => Bytes;
/** The field number and encoder of each JSON property. */
type Plan = Readonly<Record<string, readonly [field: number, encode: Encode]>>;

const LENGTH_DELIMITED = 2;

/** Operations are reduced to what clients read: media types, parameters and extensions. */
export function documentProtobuf(document: Value): Buffer {
  const info = message({ title: [1, text], version: [2, text] });
  const about: Plan = { swagger: [1, text], info: [2, info], parameters: [10, sharedParameters] };
  return Buffer.from(members({ ...about, paths: [8, paths], definitions: [9, schemas] }, document), 'latin1');
}

const text: Encode = (value: string) =>
  field(Buffer.byteLength(value) === value.length ? value : Buffer.from(value).toString('latin1'));
const flag: Encode = (value: boolean) => varint(value ? 1 : 0);
/** Untyped values are encoded as YAML, of which JSON is a subset. */
const any: Encode = (value) => field(encodeField(2, text(JSON.stringify(value))));

function message(plan: Plan, extensions?: number): Encode {
  return (value) => field(members(plan, value, extensions));
}

function members(plan: Plan, value: Value, extensions?: number): Bytes {
  const parts = Object.entries(value).flatMap(([name, member]) => {
    const [number, encode] = Object.hasOwn(plan, name) ? plan[name]! : [];
    if (number !== undefined && encode)
      return [member]
        .flat()
        .map((element: Value) => (encode === flag ? boolean(number, element) : encodeField(number, encode(element))));
    return extensions !== undefined && name.startsWith('x-')
      ? [encodeField(extensions, encodeNamed(name, any(member)))]
      : [];
  });
  return parts.join('');
}

/** A map is encoded as a list of (name, value) pairs. */
function encodeNamed(name: string, value: Bytes): Bytes {
  return field(encodeField(1, text(name)) + encodeField(2, value));
}

const mapOf =
  (number: number, encode: Encode): Encode =>
  (value) =>
    field(
      Object.entries(value)
        .map(([name, member]) => encodeField(number, encodeNamed(name, encode(member))))
        .join(''),
    );

const wrapped =
  (number: number, encode: Encode): Encode =>
  (value) =>
    field(encodeField(number, encode(value)));

const schema: Encode = (value) => message(schemaPlan, 31)(value);
const schemas = mapOf(1, schema);
const additional: Encode = (value) =>
  field(typeof value === 'boolean' ? boolean(2, value) : encodeField(1, schema(value)));
const schemaPlan: Plan = {
  $ref: [1, text],
  format: [2, text],
  description: [4, text],
  default: [5, any],
  required: [19, text],
  enum: [20, any],
  additionalProperties: [21, additional],
  type: [22, wrapped(1, text)],
  items: [23, wrapped(1, schema)],
  properties: [25, schemas],
};

const bodyParameter = message({
  description: [1, text],
  name: [2, text],
  in: [3, text],
  required: [4, flag],
  schema: [5, schema],
});
const common: Plan = { required: [1, flag], in: [2, text], description: [3, text], name: [4, text] };
const queryParameter = message({ ...common, type: [6, text], uniqueItems: [20, flag] });
const pathParameter = message({ ...common, type: [5, text], uniqueItems: [19, flag] });
const described: Encode = (value) => {
  if (value.in === 'body') return wrapped(1, bodyParameter)(value);
  return wrapped(2, value.in === 'path' ? wrapped(4, pathParameter) : wrapped(3, queryParameter))(value);
};
const sharedParameters = mapOf(1, described);
const reference = message({ $ref: [1, text] });
const parameter: Encode = (value) => ('$ref' in value ? wrapped(2, reference) : wrapped(1, described))(value);

const operation = message(
  { tags: [1, text], operationId: [5, text], produces: [6, text], consumes: [7, text], parameters: [8, parameter] },
  13,
);
const pathItem = message(
  {
    get: [2, operation],
    put: [3, operation],
    post: [4, operation],
    delete: [5, operation],
    options: [6, operation],
    head: [7, operation],
    patch: [8, operation],
    parameters: [9, parameter],
  },
  10,
);
const paths = mapOf(2, pathItem);

function encodeField(number: number, content: Bytes): Bytes {
  return varint((number << 3) | LENGTH_DELIMITED) + content;
}

function boolean(number: number, value: boolean): Bytes {
  return varint(number << 3) + flag(value);
}

function field(content: Bytes): Bytes {
  return varint(content.length) + content;
}

function varint(value: number): Bytes {
  return value < 128 ? String.fromCharCode(value) : String.fromCharCode((value % 128) | 128) + varint(value >>> 7);
}
