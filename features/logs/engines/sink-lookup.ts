/** How the controller of LogSinks finds them and their engines. `features/logs/relay` implements it. */
import type { SinkReport } from '../../../schemas/log-sinks/log-batch.js';
import type { LogSink } from '../../../schemas/log-sinks/log-sink.js';
import type { ResourceCaches } from '../../../runtime/views/resource-cache.js';
import type { Engine } from './engine.js';

export interface SinkLookup {
  readonly caches: ResourceCaches;
  /** Call before `all`. Idempotent. Rejects while the store is unavailable. */
  load(): Promise<void>;
  /** By name. */
  readonly all: ReadonlyMap<string, LogSink>;
  /** Calls `listener` when a sink is created or deleted, or its spec changes. Returns a function that removes it. */
  onChange(listener: (name: string) => void): () => void;
  /** Calls `listener` with the result of each batch on any host. Returns a function that removes it. */
  onReport(listener: (report: SinkReport) => void): () => void;
  /** Returns an engine that fails every batch if the spec or the Secret is unusable. */
  engineOf(sink: LogSink): Promise<Engine>;
}
