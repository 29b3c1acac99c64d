/**
 * Generates random, mostly well-typed expressions over objects of one schema. A number must always yield the same
 * expression, because the recorded answers depend on it.
 */

const text = { type: 'string' };
const whole = { type: 'integer' };

export const schema = {
  type: 'object',
  required: ['name'],
  properties: {
    name: { type: 'string', maxLength: 20 },
    text,
    count: whole,
    max: { type: 'integer', format: 'int64' },
    ratio: { type: 'number' },
    on: { type: 'boolean' },
    port: { 'x-kubernetes-int-or-string': true },
    tags: { type: 'array', maxItems: 10, 'x-kubernetes-list-type': 'set', items: { type: 'string', maxLength: 10 } },
    nums: { type: 'array', items: whole },
    labels: { type: 'object', maxProperties: 5, additionalProperties: { type: 'string', maxLength: 63 } },
    when: { type: 'string', format: 'date-time' },
    wait: { type: 'string', format: 'duration' },
    data: { type: 'string', format: 'byte' },
    items: {
      type: 'array',
      maxItems: 5,
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['k'],
      items: { type: 'object', required: ['k'], properties: { k: text, v: whole, 'a-b': text } },
    },
    spec: {
      type: 'object',
      properties: {
        namespace: text,
        replicas: whole,
        open: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
      },
    },
    choice: { type: 'string', enum: ['a', 'bcd'] },
    maybe: { type: 'string', nullable: true },
  },
};

/** Maps have at most one entry, because Go iterates over them in random order. */
const objects: readonly Readonly<Record<string, unknown>>[] = [
  {
    name: 'web',
    text: 'hello world',
    count: 3,
    max: 5,
    ratio: 1.5,
    on: true,
    port: 80,
    tags: ['a', 'b'],
    nums: [3, 1, 2],
    labels: { app: 'x' },
    when: '2023-01-02T03:04:05Z',
    wait: '90s',
    data: 'aGk=',
    items: [
      { k: 'x', v: 1 },
      { k: 'y', v: 2, 'a-b': 'q' },
    ],
    spec: { namespace: 'ns', replicas: 2, open: { z: 1 } },
    choice: 'a',
    maybe: null,
  },
  { name: '', count: -1, port: 'http', tags: [], nums: [], labels: {}, items: [], spec: {} },
  {
    name: 'é😀x',
    text: 'aaa',
    count: 0,
    max: 9_007_199_254_740_991,
    ratio: 2,
    on: false,
    port: '50%',
    tags: ['b', 'a'],
    nums: [9_007_199_254_740_991, 1],
    labels: { 'a/b': 'c' },
    items: [{ k: 'y', v: 5 }],
    spec: { replicas: 0 },
    maybe: 'n',
  },
];

/**
 * `<int>` stands for any expression of that type, and `@` for a variable name. The first list of each pair holds the
 * terminals.
 */
const grammar: Readonly<Record<string, readonly [leaves: readonly string[], others: readonly string[]]>> = {
  int: [
    ['0', '1', '2', '-1', '5', 'self.count', 'self.max', 'self.spec.replicas', '9223372036854775807'],
    [
      '<int> + <int>',
      '<int> - <int>',
      '<int> * <int>',
      '<int> / <int>',
      '<int> % <int>',
      '(<int>)',
      '-<int>',
      'size(<any>)',
      '<string>.size()',
      '<texts>[<int>].size()',
      '<ints>[<int>]',
      '(<bool> ? <int> : <int>)',
      'int(<any>)',
      '<string>.indexOf(<string>)',
      '<string>.lastIndexOf(<string>, <int>)',
      '<ints>.sum()',
      '<ints>.max()',
      '<texts>.indexOf(<string>)',
      '<optional>.orValue(<int>)',
      'self.items[<int>].v',
      '<time>.getHours()',
      "<time>.getDayOfYear('Asia/Tokyo')",
      '<duration>.getSeconds()',
      '<ints>.filter(@, @ > <int>).size()',
      'quantity(<string>).asInteger()',
    ],
  ],
  string: [
    [
      "'a'",
      "'b'",
      "''",
      "'hello'",
      "'é'",
      "'a,b,c'",
      "'10.0.0.1'",
      "'1Gi'",
      "'^a+$'",
      "'[a-e]*?(l|o)'",
      "'1.2.3'",
      "'2023-01-01T00:00:00Z'",
      'self.name',
      'self.text',
      'self.spec.namespace',
      'self.choice',
      'self.maybe',
    ],
    [
      '<string> + <string>',
      'string(<any>)',
      '<string>.lowerAscii()',
      '<string>.upperAscii()',
      '<string>.trim()',
      '<string>.substring(<int>)',
      '<string>.substring(<int>, <int>)',
      '<string>.replace(<string>, <string>)',
      '<string>.charAt(<int>)',
      '<string>.find(<string>)',
      '<texts>.join(<string>)',
      '<texts>[<int>]',
      'self.labels[<string>]',
      '(<bool> ? <string> : <string>)',
      "'%s-%s'.format([<any>, <any>])",
      "'%d %x'.format([<int>, <string>])",
      'strings.quote(<string>)',
    ],
  ],
  bool: [
    ['true', 'false', 'self.on'],
    [
      '<bool> && <bool>',
      '<bool> || <bool>',
      '!<bool>',
      '<int> == <int>',
      '<string> != <string>',
      '<texts> == <texts>',
      '<ints> != <ints>',
      '<dynamic> == <dynamic>',
      '<map> == <map>',
      '<optional> == <optional>',
      '<int> < <int>',
      '<string> <= <string>',
      '<double> > <double>',
      '<int> >= <double>',
      '<time> < <time>',
      '<duration> > <duration>',
      '<dynamic> < <dynamic>',
      '<string> in <texts>',
      '<int> in <ints>',
      '<string> in self.labels',
      'has(self.text)',
      'has(self.maybe)',
      'has(self.spec.namespace)',
      '<texts>.all(@, <bool> || @ == <string>)',
      '<texts>.exists(@, @.contains(<string>))',
      '<texts>.exists_one(@, <bool>)',
      '<ints>.all(@, @ > <int>)',
      '<ints>.exists(@, <int> / @ > 1)',
      'self.items.all(@, @.v > <int>)',
      'self.items.exists(@, has(@.a__dash__b))',
      '<ints>.all(i, @, i < @)',
      'self.labels.exists(@, @ == <string>)',
      '<string>.startsWith(<string>)',
      '<string>.matches(<string>)',
      '<optional>.hasValue()',
      '<ints>.isSorted()',
      'type(<any>) == int',
      'type(<any>) == list',
      'sets.contains(<texts>, <texts>)',
      'isIP(<string>)',
      'isQuantity(<string>)',
      'isSemver(<string>)',
      'isURL(<string>)',
      'format.dns1123Label().validate(<string>).hasValue()',
    ],
  ],
  double: [
    ['1.5', '0.0', '-2.0', 'self.ratio', '1e10'],
    ['<double> + <double>', '<double> - <double>', '<double> * <double>', '<double> / <double>', 'double(<any>)'],
  ],
  texts: [
    ["['a', 'b']", "['b']", 'self.tags', '[]'],
    [
      '[<string>, <string>]',
      '<texts> + <texts>',
      '<texts>.map(@, @ + <string>)',
      '<texts>.filter(@, <bool>)',
      '<string>.split(<string>)',
      '<string>.findAll(<string>)',
      'self.items.map(@, @.k)',
      'self.labels.map(@, @)',
      '<ints>.map(@, string(@))',
      '<texts>.sort()',
      '<texts>.distinct()',
      '<texts>.reverse()',
    ],
  ],
  ints: [
    ['[1, 2]', '[3, 1]', 'self.nums', '[]'],
    [
      '[<int>, <int>]',
      '<ints> + <ints>',
      '<ints>.map(@, @ * <int>)',
      '<ints>.map(@, @ > 1, @ - <int>)',
      '<texts>.map(@, @.size())',
      '<ints>.transformList(i, @, i + @)',
      '<ints>.slice(<int>, <int>)',
    ],
  ],
  map: [
    ["{'a': 1}", 'self.labels', '{}'],
    ['{<string>: <any>}', '<ints>.transformMap(i, @, @)'],
  ],
  dynamic: [['self.port'], ['dyn(<any>)']],
  time: [['self.when', "timestamp('2023-01-02T00:00:00Z')"], ['<time> + <duration>']],
  duration: [
    ['self.wait', "duration('1h')", "duration('-90s')"],
    ['<duration> + <duration>', '<time> - <time>'],
  ],
  optional: [
    ['optional.none()', 'optional.of(1)', 'self.?count', 'self.?max'],
    [
      'optional.of(<int>)',
      '<ints>[?<int>]',
      'self.?spec.?replicas',
      '<optional>.optMap(@, @ + 1)',
      '<optional>.or(<optional>)',
      '<ints>.first()',
    ],
  ],
};

const types = Object.keys(grammar);

export interface GeneratedCase {
  readonly expression: string;
  readonly self: unknown;
}

export function generatedCase(number: number): GeneratedCase {
  let state = Math.imul(number + 1, 0x9e3779b1);
  const pick = <T>(choices: readonly T[]): T => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return choices[((mixed ^ (mixed >>> 14)) >>> 0) % choices.length]!;
  };
  const generate = (type: string, depth: number): string => {
    const [leaves, others] = grammar[type === 'any' ? pick(types) : type]!;
    const template = depth <= 0 ? pick(leaves) : pick(pick([leaves, others, others, others]));
    return template
      .replaceAll('@', pick(['x', 'y', 'z']))
      .replace(/<([a-z]+)>/g, (_, inner) => generate(inner, depth - 1));
  };
  return { expression: generate(pick(['bool', 'bool', ...types]), pick([1, 2, 3, 4])), self: pick(objects) };
}
