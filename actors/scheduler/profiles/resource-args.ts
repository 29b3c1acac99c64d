/** Parses the arguments of NodeResourcesFit and NodeResourcesBalancedAllocation. */
import type { FieldError } from '../../../schemas/errors.js';
import type {
  SchedulerProfile,
  ScoringStrategy,
  ShapePoint,
  WeightedResource,
} from '../../../schemas/messages/scheduler-profile.js';
import {
  duplicate,
  forbidden,
  invalid,
  notSupported,
  pushInvalid,
  required,
} from '../../../schemas/meta/field-errors.js';
import { qualifiedName } from '../../../schemas/meta/names.js';
import { defaultProfile } from './default-profile.js';
import { child, type Fields, type FieldReader } from '../../../schemas/encoding/yaml/field-reader.js';

type Strategy = ScoringStrategy['type'];
const strategies: readonly Strategy[] = ['LeastAllocated', 'MostAllocated', 'RequestedToCapacityRatio'];

export function readFit(reader: FieldReader, args: Fields, path: string): Partial<SchedulerProfile> {
  const strategy = args['scoringStrategy'];
  return {
    ignoredResources: readIgnored(reader, args, path, 'ignoredResources'),
    ignoredResourceGroups: readIgnored(reader, args, path, 'ignoredResourceGroups'),
    ...(strategy ? { scoring: readStrategy(reader, strategy, child(path, 'scoringStrategy')) } : {}),
  };
}

function readIgnored(
  reader: FieldReader,
  args: Fields,
  path: string,
  list: 'ignoredResources' | 'ignoredResourceGroups',
): readonly string[] {
  const names = reader.texts(args[list], child(path, list));
  const errors: FieldError[] = [];
  for (const [i, name] of names.entries()) {
    const at = `${child(path, list)}[${i}]`;
    if (list === 'ignoredResourceGroups' && name.includes('/'))
      errors.push(invalid(at, name, "resource group name can't contain '/'"));
    pushInvalid(errors, at, name, qualifiedName(name));
  }
  reader.reject(...errors);
  return names;
}

function readStrategy(reader: FieldReader, value: unknown, path: string): ScoringStrategy {
  const fields = reader.fields(value, path, ['type', 'resources', 'requestedToCapacityRatio']);
  const type = reader.text(fields['type'], child(path, 'type')) as Strategy;
  if (!strategies.includes(type)) reader.reject(notSupported(child(path, 'type'), type, strategies));
  const resources = readResources(reader, fields['resources'], child(path, 'resources'));
  for (const [i, { name, weight }] of resources.entries()) {
    if (weight > 0 && weight <= 100) continue;
    const reason = `resource weight of ${name} not in valid range (0, 100]`;
    reader.reject(invalid(`${child(path, 'resources')}[${i}].weight`, weight, reason));
  }
  const ratio = fields['requestedToCapacityRatio'];
  const ratioPath = child(path, 'requestedToCapacityRatio');
  const some = resources.length > 0 ? resources : defaultProfile.scoring.resources;
  if (type !== 'RequestedToCapacityRatio') {
    if (ratio) reader.reject(forbidden(ratioPath, 'must be nil when type is not RequestedToCapacityRatio'));
    return { type, resources: some };
  }
  if (!ratio) reader.reject(required(ratioPath, 'must be specified when type is RequestedToCapacityRatio'));
  const { shape } = reader.fields(ratio, ratioPath, ['shape']);
  return { type, resources: some, shape: ratio ? readShape(reader, shape, child(ratioPath, 'shape')) : [] };
}

/** A missing or zero weight defaults to 1. */
function readResources(reader: FieldReader, value: unknown, path: string): WeightedResource[] {
  return reader.list(value, path).map((entry, i) => {
    const at = `${path}[${i}]`;
    const fields = reader.fields(entry, at, ['name', 'weight']);
    return {
      name: reader.text(fields['name'], child(at, 'name')),
      weight: reader.wholeNumber(fields['weight'], child(at, 'weight')) || 1,
    };
  });
}

function readShape(reader: FieldReader, value: unknown, path: string): ShapePoint[] {
  const shape = reader.list(value, path).map((entry, i) => {
    const at = `${path}[${i}]`;
    const fields = reader.fields(entry, at, ['utilization', 'score']);
    return {
      utilization: reader.wholeNumber(fields['utilization'], child(at, 'utilization')),
      score: reader.wholeNumber(fields['score'], child(at, 'score')),
    };
  });
  if (shape.length === 0) reader.reject(required(path, 'at least one point must be specified'));
  const unsorted = shape.findIndex(({ utilization }, i) => i > 0 && shape[i - 1]!.utilization >= utilization);
  if (unsorted > 0) {
    const at = `${path}[${unsorted}].utilization`;
    reader.reject(invalid(at, shape[unsorted]!.utilization, 'values must be sorted in increasing order'));
  }
  for (const [i, { utilization, score }] of shape.entries()) {
    if (utilization < 0 || utilization > 100)
      reader.reject(invalid(`${path}[${i}].utilization`, utilization, 'not in valid range [0, 100]'));
    if (score < 0 || score > 10) reader.reject(invalid(`${path}[${i}].score`, score, 'not in valid range [0, 10]'));
  }
  return shape;
}

export function readBalancedResources(reader: FieldReader, args: Fields, path: string): Partial<SchedulerProfile> {
  const at = child(path, 'resources');
  const resources = readResources(reader, args['resources'], at);
  const seen = new Set<string>();
  for (const [i, { name, weight }] of resources.entries()) {
    if (seen.has(name)) reader.reject(duplicate(`${at}[${i}].name`, name));
    seen.add(name);
    if (weight !== 1) reader.reject(invalid(`${at}[${i}].weight`, weight, 'must be 1'));
  }
  return resources.length > 0 ? { balancedResources: [...seen] } : {};
}
