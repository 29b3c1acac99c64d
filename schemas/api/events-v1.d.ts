// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.
import type * as coreV1 from './core-v1.js';
import type * as metaV1 from './meta-v1.js';

export interface IEvent {
  apiVersion: 'events.k8s.io/v1';
  kind: 'Event';
  action?: string;
  deprecatedCount?: number;
  deprecatedFirstTimestamp?: string;
  deprecatedLastTimestamp?: string;
  deprecatedSource?: coreV1.IEventSource;
  eventTime: string;
  metadata?: metaV1.IObjectMeta;
  note?: string;
  reason?: string;
  regarding?: coreV1.IObjectReference;
  related?: coreV1.IObjectReference;
  reportingController?: string;
  reportingInstance?: string;
  series?: IEventSeries;
  type?: string;
}

export interface IEventList {
  apiVersion: 'events.k8s.io/v1';
  kind: 'EventList';
  items: IEvent[];
  metadata?: metaV1.IListMeta;
}

export interface IEventSeries {
  count: number;
  lastObservedTime: string;
}
