/** A metric of the machine, its pods and containers: its name, and where its values come from. Pure. */
import type { ContainerResources } from '../containers/container-runtime.js';
import type { DiskUsage, NetworkTraffic, Usage, UsageDetails } from '../cgroups/usage.js';

/** What is known of the machine, a pod, a sandbox or a container: each has another part of it. */
export interface Measured {
  readonly timeMs: number;
  readonly startedAtMs?: number;
  readonly usage?: Usage;
  readonly resources?: ContainerResources;
  readonly network?: readonly NetworkTraffic[];
  readonly disk?: DiskUsage;
  /** Of one that is gone. */
  readonly oomKills?: number;
}

/** One value, or one for each of further labels. */
export type Values = number | undefined | readonly (readonly [labels: string, value: number])[];

export interface MeasuredFamily {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge';
  values(measured: Measured): Values;
  /** False for what doesn't change: it has the time of the scrape. */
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

export const constant = (name: string, help: string, values: Read): MeasuredFamily => ({
  ...gauge(name, help, values),
  hasTime: false,
});

export const detailed =
  (read: ReadDetails): Read =>
  ({ usage }) =>
    usage?.details && read(usage.details);
