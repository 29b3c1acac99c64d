/** The building blocks of the `kube_*` series, whose names and labels are those of kube-state-metrics. Pure. */
import type { Labels } from '../../../../runtime/metrics/prometheus-text.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { isQuantity, milliOf, valueOf } from '../../../../schemas/meta/quantity.js';

export type Sample = readonly [value: number, labels?: Labels];

export interface StateFamily<T> {
  readonly name: string;
  readonly help: string;
  /** Returns undefined if the object has no such value. */
  samples(object: T): number | readonly Sample[] | undefined;
}

export interface StateKind<T = KubeObject> {
  readonly type: string;
  /** Begins the name of each family. */
  readonly prefix: string;
  /** The label that holds the object's name. */
  readonly nameLabel: string;
  readonly hasUid?: boolean;
  readonly families: readonly StateFamily<T>[];
}

/** A row is a family's name without the prefix, its help text and its samples. Names that end in `_total` are counters. */
export function stateKind<T>(
  kind: Omit<StateKind, 'families'>,
  rows: readonly (readonly [string, string, StateFamily<T>['samples']])[],
): StateKind {
  const families = rows.map(([name, help, samples]) => ({ name: `${kind.prefix}_${name}`, help, samples }));
  return { ...kind, families: families as unknown as StateKind['families'] };
}

export const secondsOf = (time: string | undefined): number | undefined => (time ? Date.parse(time) / 1000 : undefined);

export const created = ({ metadata }: KubeObject): number | undefined => secondsOf(metadata.creationTimestamp);

/** One sample per possible value, of which the current one is 1. */
export const oneOf = (label: string, values: readonly string[], current: string | undefined, more?: Labels): Sample[] =>
  values.map((value) => [Number(value === current), { ...more, [label]: value }]);

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
}

const STATUSES = ['true', 'false', 'unknown'];

export const conditionSamples = (conditions: readonly Condition[] = []): Sample[] =>
  conditions.flatMap(({ type, status }) => oneOf('status', STATUSES, status.toLowerCase(), { condition: type }));

/** The samples of one condition, whose status is in the label `condition`. */
export function statusSamples(conditions: readonly Condition[] | undefined, type: string): Sample[] {
  const found = conditions?.find((condition) => condition.type === type);
  return found ? oneOf('condition', STATUSES, found.status.toLowerCase()) : [];
}

export function ownerSamples({ metadata: { ownerReferences = [] } }: KubeObject): Sample[] {
  if (ownerReferences.length === 0) return [[1, { owner_kind: '', owner_name: '', owner_is_controller: '' }]];
  return ownerReferences.map(({ kind, name, controller = false }) => [
    1,
    { owner_kind: kind, owner_name: name, owner_is_controller: String(controller) },
  ]);
}

export type Quantities = Readonly<Record<string, string | number>>;

export function amountOf(resource: string, quantity: string | number): number {
  if (!isQuantity(quantity)) return Number.NaN;
  return /(^|\.)cpu$/.test(resource) ? milliOf(quantity) / 1000 : valueOf(quantity);
}

function unitOf(resource: string): string {
  if (resource === 'cpu') return 'core';
  return /^(memory$|storage$|ephemeral-storage$|hugepages-)/.test(resource) ? 'byte' : 'integer';
}

export const resourceSamples = (quantities: Quantities = {}, more?: Labels): Sample[] =>
  Object.entries(quantities).map(([name, quantity]) => [
    amountOf(name, quantity),
    { ...more, resource: name.replaceAll(/\W/g, '_'), unit: unitOf(name) },
  ]);
