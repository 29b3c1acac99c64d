/** Validation of a HorizontalPodAutoscaler's metrics. */
import type {
  IContainerResourceMetricSource,
  ICrossVersionObjectReference,
  IMetricSpec,
  IMetricTarget,
  IObjectMetricSource,
} from '../../api/autoscaling-v2.js';
import { forbidden, invalid, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { pathSegment } from '../../meta/names.js';
import { milliOf, findQuantityError } from '../../meta/quantity.js';
import type { Input } from '../input.js';
import { checkLabel, type Errors } from '../pod/pod-field-rules.js';
import type { Path } from '../pod/pod-path.js';
import { checkContainerResourceName } from '../resource-names.js';

function checkSegment(errors: Errors, path: Path, value: string | undefined, requiredReason = ''): void {
  if (!value) errors.push(required(path, requiredReason));
  else pushInvalid(errors, path, value, pathSegment(value));
}

function findApiVersionError(apiVersion: string, needsGroup: boolean): string | undefined {
  if (apiVersion.split('/').length > 2) return `unexpected GroupVersion string: ${apiVersion}`;
  return needsGroup && !/^[^/]+\//.test(apiVersion) ? 'apiVersion must specify API group' : undefined;
}

/** A reference to an object of any version. */
export function checkTarget(
  errors: Errors,
  path: Path,
  reference: Input<ICrossVersionObjectReference>,
  needsGroup: boolean,
): void {
  const { kind, name, apiVersion = '' } = reference;
  checkSegment(errors, path.child('kind'), kind);
  checkSegment(errors, path.child('name'), name);
  const problem = findApiVersionError(apiVersion, needsGroup);
  if (problem) errors.push(invalid(path.child('apiVersion'), apiVersion, problem));
}

const isPositive = (quantity: string | number) => !findQuantityError(quantity) && milliOf(quantity) > 0;

function checkValue(errors: Errors, path: Path, target: Input<IMetricTarget>): void {
  const { type = '', value, averageValue, averageUtilization } = target;
  const at = path.child('type');
  if (!type) errors.push(required(at, 'must specify a metric target type'));
  if (type !== 'Utilization' && type !== 'Value' && type !== 'AverageValue') {
    errors.push(invalid(at, type, 'must be either Utilization, Value, or AverageValue'));
  }
  for (const [field, quantity] of Object.entries({ value, averageValue })) {
    if (quantity !== undefined && !isPositive(quantity)) {
      errors.push(invalid(path.child(field), quantity, 'must be positive'));
    }
  }
  if (averageUtilization !== undefined && averageUtilization < 1) {
    errors.push(invalid(path.child('averageUtilization'), averageUtilization, 'must be greater than 0'));
  }
}

/** The union of the fields of all metric source types. */
type MetricSource = Input<IObjectMetricSource & IContainerResourceMetricSource>;
type Source = (errors: Errors, path: Path, source: MetricSource) => void;

function checkIdentified(errors: Errors, path: Path, { metric, target = {} }: MetricSource): void {
  checkSegment(errors, path.child('metric').child('name'), metric?.name, 'must specify a metric name');
  checkValue(errors, path.child('target'), target);
}

const checkObject: Source = (errors, path, source) => {
  const { target = {}, describedObject = {} } = source;
  checkTarget(errors, path.child('describedObject'), describedObject, false);
  checkIdentified(errors, path, source);
  if (target.value !== undefined || target.averageValue !== undefined) return;
  errors.push(required(path.child('target').child('averageValue'), 'must set either a target value or averageValue'));
};

const checkExternal: Source = (errors, path, source) => {
  const { value, averageValue } = source.target ?? {};
  const at = path.child('target');
  checkIdentified(errors, path, source);
  if (value === undefined && averageValue === undefined) {
    const reason = 'must set either a target value for metric or a per-pod target';
    errors.push(required(at.child('averageValue'), reason));
  } else if (value !== undefined && averageValue !== undefined) {
    const reason = 'may not set both a target value for metric and a per-pod target';
    errors.push(forbidden(at.child('value'), reason));
  }
};

const checkPods: Source = (errors, path, source) => {
  checkIdentified(errors, path, source);
  if (source.target?.averageValue !== undefined) return;
  errors.push(required(path.child('target').child('averageValue'), 'must specify a positive target averageValue'));
};

function checkResourceTarget(errors: Errors, path: Path, target: Input<IMetricTarget>): void {
  const { averageUtilization, averageValue } = target;
  checkValue(errors, path, target);
  if (averageUtilization === undefined && averageValue === undefined) {
    const reason = 'must set either a target raw value or a target utilization';
    errors.push(required(path.child('averageUtilization'), reason));
  } else if (averageUtilization !== undefined && averageValue !== undefined) {
    const reason = 'may not set both a target raw value and a target utilization';
    errors.push(forbidden(path.child('averageValue'), reason));
  }
}

const checkResource: Source = (errors, path, { name, target = {} }) => {
  if (!name) errors.push(required(path.child('name'), 'must specify a resource name'));
  checkResourceTarget(errors, path.child('target'), target);
};

const checkContainerResource: Source = (errors, path, { name, container, target = {} }) => {
  if (!name) errors.push(required(path.child('name'), 'must specify a resource name'));
  else checkContainerResourceName(errors, path.child('name'), name);
  if (!container) errors.push(required(path.child('container'), 'must specify a container'));
  else checkLabel(errors, path, 'container', container);
  checkResourceTarget(errors, path.child('target'), target);
};

/** Validators by field, in the order in which Kubernetes checks them. */
const SOURCES = {
  object: checkObject,
  external: checkExternal,
  pods: checkPods,
  resource: checkResource,
  containerResource: checkContainerResource,
};
const SOURCE_FIELDS = Object.keys(SOURCES) as (keyof typeof SOURCES)[];
const TYPES: readonly string[] = ['ContainerResource', 'External', 'Object', 'Pods', 'Resource'];
/** `ContainerResource` is described by `containerResource`. */
const fieldOf = (type: string) => type.charAt(0).toLowerCase() + type.slice(1);

function checkMetric(errors: Errors, path: Path, metric: Input<IMetricSpec>): void {
  const { type = '' } = metric;
  const typeAt = path.child('type');
  const unsupported = TYPES.includes(type) ? [] : [notSupported(typeAt, type, TYPES)];
  if (!type) errors.push(required(typeAt, 'must specify a metric source type'));
  errors.push(...unsupported);
  const present = SOURCE_FIELDS.filter((field) => metric[field] !== undefined);
  const [first] = present;
  if (first) SOURCES[first](errors, path.child(first), metric[first]!);
  const expected = fieldOf(type);
  if (unsupported.length === 0 && !present.some((field) => field === expected)) {
    errors.push(required(path.child(expected), 'must populate information for the given metric source'));
  }
  errors.push(...unsupported); // Kubernetes reports this error twice.
  if (present.length < 2) return;
  for (const field of present) {
    if (field !== expected) errors.push(forbidden(path.child(field), 'must populate the given metric source only'));
  }
}

export function checkMetrics(errors: Errors, path: Path, metrics: readonly Input<IMetricSpec>[]): void {
  metrics.forEach((metric, i) => {
    checkMetric(errors, path.index(i), metric);
  });
}
