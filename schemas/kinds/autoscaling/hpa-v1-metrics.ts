/**
 * Converts HorizontalPodAutoscaler metrics to and from the flat autoscaling/v1 format, which only annotations still
 * use.
 */

/** Pairs of v1 field and v2 path, by source type. */
type FieldMappings = Readonly<Record<string, readonly (readonly [v1: string, v2: string])[]>>;

const NAMED = [
  ['metricName', 'metric.name'],
  ['selector', 'metric.selector'],
] as const;

const SPEC: FieldMappings = {
  object: [
    ['target', 'describedObject'],
    ...NAMED,
    ['targetValue', 'target.value'],
    ['averageValue', 'target.averageValue'],
  ],
  pods: [...NAMED, ['targetAverageValue', 'target.averageValue']],
  resource: [
    ['name', 'name'],
    ['targetAverageUtilization', 'target.averageUtilization'],
    ['targetAverageValue', 'target.averageValue'],
  ],
  containerResource: [
    ['name', 'name'],
    ['container', 'container'],
    ['targetAverageUtilization', 'target.averageUtilization'],
    ['targetAverageValue', 'target.averageValue'],
  ],
  external: [
    ['metricName', 'metric.name'],
    ['metricSelector', 'metric.selector'],
    ['targetValue', 'target.value'],
    ['targetAverageValue', 'target.averageValue'],
  ],
};

/** The status has `current…` fields where the spec has `target…` fields. */
const toStatusField = (name: string) => name.replace(/^target(?=[.A-Z])/, 'current');
const STATUS: FieldMappings = Object.fromEntries(
  Object.entries(SPEC).map(([source, mappings]) => [
    source,
    mappings.map(([v1, v2]) => [toStatusField(v1), toStatusField(v2)]),
  ]),
);

/** Annotations are not decoded by a schema, so a field may hold any JSON value. */
export type Metric = Readonly<Record<string, unknown>>;

/** Returns an empty object if the value is not an object. */
const fieldsOf = (value: unknown): Metric => (typeof value === 'object' && value !== null ? { ...value } : {});

function toV1(metric: Metric, mappings: FieldMappings): Metric {
  const source = Object.keys(mappings).find((name) => metric[name] !== undefined);
  if (!source) return { type: metric['type'] };
  const fields = mappings[source]!.map(([v1, v2]) => {
    const [outer, inner] = v2.split('.') as [string, string?];
    const value = fieldsOf(metric[source])[outer];
    return [v1, inner === undefined ? value : fieldsOf(value)[inner]];
  });
  return { type: metric['type'], [source]: Object.fromEntries(fields.filter(([, value]) => value !== undefined)) };
}

function toV2(metric: Metric, mappings: FieldMappings): Metric {
  const source = Object.keys(mappings).find((name) => typeof metric[name] === 'object' && metric[name] !== null);
  if (!source) return { type: metric['type'] };
  const made: Record<string, unknown> = {};
  for (const [v1, v2] of mappings[source]!) {
    const value = fieldsOf(metric[source])[v1];
    if (value === undefined || value === null) continue;
    const [outer, inner] = v2.split('.') as [string, string?];
    made[outer] = inner === undefined ? value : { ...fieldsOf(made[outer]), [inner]: value };
  }
  return { type: metric['type'], [source]: made };
}

/** Infers the target's type, which v1 does not record. */
function withTargetType(metric: Metric): Metric {
  const [source] = Object.keys(metric).filter((name) => name !== 'type');
  if (!source) return metric;
  const given = fieldsOf(fieldsOf(metric[source])['target']);
  const { value, averageValue, averageUtilization } = given;
  // In v1, an Object metric's value is required, so a value of 0 next to an average means that it is unset.
  const isPlain = source === 'object' ? averageValue === undefined : value !== undefined;
  const type = averageUtilization !== undefined ? 'Utilization' : isPlain ? 'Value' : 'AverageValue';
  const target: Record<string, unknown> = { type, ...given };
  const isZero = value === undefined || value === 0 || (typeof value === 'string' && /^0*$/.test(value));
  if (!isPlain && isZero) delete target['value'];
  return { ...metric, [source]: { ...fieldsOf(metric[source]), target } };
}

export const specToV1 = (metric: Metric): Metric => toV1(metric, SPEC);
export const specFromV1 = (metric: Metric): Metric => withTargetType(toV2(metric, SPEC));
export const statusToV1 = (metric: Metric): Metric => toV1(metric, STATUS);
export const statusFromV1 = (metric: Metric): Metric => toV2(metric, STATUS);
