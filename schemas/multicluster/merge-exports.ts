/**
 * Merges the exports of one Service by KEP-1645's rules: ports are united, and otherwise the oldest export wins. Every
 * member computes the same result. Pure.
 */
import { deepEqual } from '../meta/deep-equal.js';
import {
  type ExportedPort,
  type ExportedService,
  serviceLimits,
  type ServiceProperties,
} from './multicluster-service.js';

export interface ClusterExport {
  readonly cluster: string;
  readonly service: ExportedService;
}

export interface MergedService extends ServiceProperties {
  /** Oldest first. */
  readonly sources: readonly ClusterExport[];
  /** The reasons of the Conflict condition, each with the clusters that differ from the oldest export. */
  readonly conflicts: ReadonlyMap<string, readonly string[]>;
}

const byName = (a: ExportedPort, b: ExportedPort) => (a.name < b.name ? -1 : 1);

const properties: Readonly<Record<string, (service: ServiceProperties) => unknown>> = {
  TypeConflict: ({ type }) => type,
  PortConflict: ({ ports }) => ports.toSorted(byName),
  SessionAffinityConflict: ({ affinitySeconds }) => affinitySeconds !== undefined,
  SessionAffinityConfigConflict: ({ affinitySeconds }) => affinitySeconds,
  InternalTrafficPolicyConflict: ({ internalTrafficPolicy = 'Cluster' }) => internalTrafficPolicy,
  TrafficDistributionConflict: ({ trafficDistribution = '' }) => trafficDistribution,
  // A gateway translates between families.
  IPFamilyConflict: ({ type, ipFamilies }) => (type === 'Headless' ? ipFamilies.toSorted() : undefined),
  LabelsConflict: ({ labels = {} }) => labels,
  AnnotationsConflict: ({ annotations = {} }) => annotations,
};

export const isSamePort = (a: ExportedPort, b: ExportedPort): boolean =>
  a.name === b.name && a.protocol === b.protocol && a.port === b.port;

/** Whether one Service cannot have both. */
const collide = (a: ExportedPort, b: ExportedPort): boolean =>
  a.name === b.name || a.name === '' || b.name === '' || (a.protocol === b.protocol && a.port === b.port);

const precedenceOf = ({ service, cluster }: ClusterExport) => `${service.createdAt} ${cluster}`;

/** Returns undefined if there is no export. */
export function mergeExports(exports: readonly ClusterExport[]): MergedService | undefined {
  const sources = exports.toSorted((a, b) => (precedenceOf(a) < precedenceOf(b) ? -1 : 1));
  const oldest = sources[0]?.service;
  if (!oldest) return undefined;
  const ports: ExportedPort[] = [];
  for (const port of sources.flatMap(({ service }) => service.ports))
    if (ports.length < serviceLimits.portsMax && !ports.some((other) => collide(port, other))) ports.push(port);
  const conflicts = new Map<string, string[]>();
  for (const [reason, valueOf] of Object.entries(properties)) {
    const wanted = valueOf(oldest);
    const differs = (value: unknown) => wanted !== undefined && value !== undefined && !deepEqual(value, wanted);
    const clusters = sources.filter(({ service }) => differs(valueOf(service))).map(({ cluster }) => cluster);
    if (clusters.length > 0) conflicts.set(reason, clusters);
  }
  return { ...oldest, ports, sources, conflicts };
}
