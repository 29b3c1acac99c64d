/** Defines a metric family for the machine, pods and containers: its name and how to read its values. Pure. */
import type { ContainerResources } from '../containers/container-runtime.js';
import type { DiskUsage, NetworkTraffic, Usage, UsageDetails } from '../cgroups/usage.js';

/**
 * The measurements of the machine, a pod, a sandbox or a container. Each kind sets a different subset of the fields.
 */
export interface Measured {
  readonly timeMs: number;
  readonly startedAtMs?: number;
  readonly usage?: Usage;
  readonly resources?: ContainerResources;
  readonly network?: readonly NetworkTraffic[];
  readonly disk?: DiskUsage;
  /** Set for a container that has already terminated. */
  readonly oomKills?: number;
}

/** A single value, or one value per set of additional labels. */
export type Values = number | undefined | readonly (readonly [labels: string, value: number])[];

export interface MeasuredFamily {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'untyped';
  values(measured: Measured): Values;
  /** False for constant values, which carry no timestamp and so get the time of the scrape. */
  readonly hasTime?: boolean;
}

type Read = (measured: Measured) => Values;
export type ReadDetails = (details: UsageDetails) => Values;

export const gauge = (name: string, help: string, values: Read): MeasuredFamily => ({
  name: `container_${name}`,
  help,
  type: 'gauge',
  values,
});

export const counter = (name: string, help: string, values: Read): MeasuredFamily => ({
  ...gauge(name, help, values),
  type: 'counter',
});

/** For cAdvisor's names whose suffix contradicts their type. */
export const untyped = (family: MeasuredFamily): MeasuredFamily => ({ ...family, type: 'untyped' });

export const constant = (name: string, help: string, values: Read): MeasuredFamily => ({
  ...gauge(name, help, values),
  hasTime: false,
});

export const detailed =
  (read: ReadDetails): Read =>
  ({ usage }) =>
    usage?.details && read(usage.details);
