/** The LogSink type: an engine that receives the cluster's logs and Events. */
import { compileSelector, type LabelSelector } from '../meta/label-selector.js';
import type { KubeObject } from '../meta/object.js';
import type { LogSource } from './log-batch.js';

export const LOG_SINK_TYPE = 'logsinks.troupe.dev';
/** A LogSink's author can send these Secrets' credentials to any URL, so no other namespace is allowed. */
export const SECRET_NAMESPACE = 'kube-system';

/** Which logs a sink receives. */
export interface LogSelection {
  readonly sources: readonly ('Containers' | 'Events' | 'System')[];
  readonly namespaces?: readonly string[] | undefined;
  readonly excludeNamespaces?: readonly string[] | undefined;
  readonly podSelector?: LabelSelector | undefined;
}

/** Where and in which form a sink receives logs. */
export interface SinkTarget {
  /** `Elasticsearch` and `OpenSearch` use the same bulk API, but name one field type differently. */
  readonly type: 'Elasticsearch' | 'OpenSearch' | 'OTLP';
  readonly url: string;
  readonly clusterName: string;
  readonly bulk?: { readonly installTemplate?: boolean; readonly parseJson?: boolean } | undefined;
}

/** The CRD's defaults fill in all required fields. */
export interface LogSinkSpec extends LogSelection, SinkTarget {
  readonly secretName?: string;
  readonly delivery: 'ControlPlane' | 'Direct';
  readonly maxBytesPerSecond: number;
}

export interface SinkCondition {
  readonly type: 'Ready' | 'CaughtUp';
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason: string;
  readonly message: string;
  readonly observedGeneration?: number | undefined;
  readonly lastTransitionTime?: string;
}

export interface LogSinkStatus {
  readonly conditions?: readonly SinkCondition[];
  readonly lagSeconds?: number;
  readonly pendingBytes?: number;
  readonly deliveredLines?: number;
  readonly simplifiedLines?: number;
  readonly rejectedLines?: number;
  readonly gaps?: number;
  readonly lostEvents?: number;
  readonly heldEvents?: number;
  readonly lastRejection?: string;
  /** The resourceVersion up to which Events have been delivered. */
  readonly eventsResourceVersion?: string;
}

export type LogSink = KubeObject & { readonly spec: LogSinkSpec; readonly status?: LogSinkStatus };

/** What a sink's Secret provides. */
export interface SinkCredentials {
  readonly headers: Readonly<Record<string, string>>;
  readonly tls: { readonly ca?: string; readonly cert?: string; readonly key?: string };
}

const sourceNames = { container: 'Containers', event: 'Events', system: 'System' } as const;

export function isSelected(selection: LogSelection, { kind, namespace = '', labels }: LogSource): boolean {
  const { sources, namespaces, excludeNamespaces, podSelector } = selection;
  if (!sources.includes(sourceNames[kind])) return false;
  if (kind === 'system') return true;
  if ((namespaces && !namespaces.includes(namespace)) || excludeNamespaces?.includes(namespace)) return false;
  return kind === 'event' || !podSelector || compileSelector(podSelector)(labels);
}

/** The reason of a hub's sink that is not ready because it selects containers that run in members. */
export const FEDERATED_NAMESPACES = 'FederatedNamespaces';
