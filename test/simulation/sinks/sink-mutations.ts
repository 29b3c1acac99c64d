/** The mutations of log shipping. The sink simulation must detect each. */
import type { Mutation } from '../mutations.js';

const SHIPPER = 'features/logs/shipping/sink-shipper.js';
const BULK = 'features/logs/engines/bulk-engine.js';
const OTLP = 'features/logs/engines/otlp-engine.js';
const DOCUMENTS = 'features/logs/engines/ecs-documents.js';
const RELAY = 'features/logs/relay/sink-relay.js';
const MONITOR = 'features/logs/controller/sink-monitor.js';

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  [
    'cursors advance before the engine acknowledges',
    SHIPPER,
    'const outcome =',
    'batch.acknowledge(); const outcome =',
  ],
  ['cursors are not saved', 'features/logs/shipping/sink-cursors.js', 'this.store?.save(saved)', 'Promise.resolve()'],
  [
    'sinks share their cursors',
    'features/logs/shipping/pending-runs.js',
    'this.sink = sink;',
    "this.sink = { ...sink, uid: '' };",
  ],
  ['a gap is not reported', 'features/logs/shipping/run-lines.js', 'read.gaps.filter(', '[].filter('],
  ['a throttled item counts as stored', BULK, 'status === 409', 'status === 409 || status === 429'],
  ['a line with a mapping conflict is dropped', BULK, 'isPlain ? { rejected', 'true ? { rejected'],
  [
    'any status 200 acknowledges a bulk request',
    BULK,
    'const results =',
    'if (response.body[0] === 60) return nothingDelivered; const results =',
  ],
  ['any status 200 acknowledges an export', OTLP, 'parsePartialSuccess(response.body)', '{ rejected: 0 }'],
  ['a request that is too large is dropped', 'features/logs/engines/engine.js', 'items.length <= 1', 'true'],
  ['document IDs do not include the node', DOCUMENTS, "${node ?? ''}/", ''],
  ['document IDs change when a line is sent again', DOCUMENTS, '${source.id}`', '${source.id}${Math.random()}`'],
  ['the selection is ignored', 'schemas/log-sinks/log-sink.js', 'excludeNamespaces?.includes(namespace)', 'false'],
  ['nodes get the credentials', RELAY, 'return { uid, name,', 'return { credentials, uid, name,'],
  ['Events are acknowledged although the engine failed', MONITOR, "if (result.kind === 'delivered')", 'if (true)'],
  ['a new host skips the pending Events', MONITOR, 'status?.eventsResourceVersion', 'cache.resourceVersion'],
];

export const sinkMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `sinks: ${name}`,
  module,
  find,
  replace,
}));
