/** Converts log lines to documents in the Elastic Common Schema, with Filebeat's Kubernetes fields. */
import { hash } from 'node:crypto';
import type { LogSource, ShippedLine } from '../../../schemas/log-sinks/log-batch.js';
import type { SinkTarget } from '../../../schemas/log-sinks/log-sink.js';

/** Lucene refuses a term above 32,766 bytes, and every value of a flat field is a term. */
const JSON_LENGTH_MAX = 8_192;

const dataStreamOf = (kind: LogSource['kind'], clusterName: string): string => `logs-troupe.${kind}-${clusterName}`;

/** Encodes the lines of one source as items of a bulk request. */
export class EcsDocuments {
  readonly #action: string;
  readonly #fields: string;
  #plainFields: string | undefined;

  constructor(
    private readonly target: SinkTarget,
    private readonly node: string | undefined,
    private readonly source: LogSource,
  ) {
    // The node is part of the ID, so a node cannot take the IDs of another node's lines.
    const prefix = hash('sha256', `${node ?? ''}/${source.id}`, 'base64url').slice(0, 20);
    this.#action = `{"create":{"_index":"${dataStreamOf(source.kind, target.clusterName)}","_id":"${prefix}-`;
    this.#fields = this.#encodeFields(source.labels);
  }

  /** A plain document has neither labels nor parsed JSON, the only fields whose shape users control. */
  encode([id, time, isStderr, text]: ShippedLine, isPlain: boolean): string {
    const fields = isPlain ? (this.#plainFields ??= this.#encodeFields(undefined)) : this.#fields;
    const stream = this.source.kind === 'container' ? `,"stream":"${isStderr ? 'stderr' : 'stdout'}"` : '';
    const json = isPlain || this.target.bulk?.parseJson === false ? '' : encodeJsonField(text);
    const message = JSON.stringify(text.toWellFormed());
    // Offsets start again if a node loses its archive, so the ID also has the line's minutes and seconds.
    return `${this.#action}${id}-${time.slice(14, -1)}"}}\n{"@timestamp":"${time}","message":${message}${stream}${json},${fields}}\n`;
  }

  #encodeFields(labels: LogSource['labels']): string {
    const { node, source, target } = this;
    const { kind, namespace, pod, container, owner, event } = source;
    const dataset = `troupe.${kind}`;
    const fields = {
      data_stream: { type: 'logs', dataset, namespace: target.clusterName },
      event: { dataset },
      orchestrator: { type: 'kubernetes', cluster: { name: target.clusterName } },
      host: node && { name: node },
      service: kind === 'system' ? { name: `troupe-${container}` } : undefined,
      container: kind === 'container' ? { id: source.id, image: { name: source.image } } : undefined,
      kubernetes: {
        namespace: namespace || undefined,
        namespace_uid: source.namespaceUid,
        node: node && { name: node },
        pod: pod && { name: pod, uid: source.podUid },
        container: kind === 'container' ? { name: container } : undefined,
        owner,
        labels: labels && Object.keys(labels).length > 0 ? labels : undefined,
        event: event && {
          metadata: { uid: event.uid },
          type: event.type,
          reason: event.reason,
          count: event.count,
          source: { component: event.reporter },
          involved_object: event.object,
        },
      },
    };
    return JSON.stringify(fields).slice(1, -1);
  }
}

function encodeJsonField(text: string): string {
  if (text.length > JSON_LENGTH_MAX || !text.startsWith('{"') || !text.trimEnd().endsWith('}')) return '';
  try {
    return `,"json":${JSON.stringify(JSON.parse(text))}`; // Encoded again, because engines refuse duplicate keys.
  } catch {
    return '';
  }
}

/** Returns the index template. Nothing is mapped dynamically, so no line can add a field or conflict with another. */
export function indexTemplateOf({ type, clusterName }: SinkTarget): object {
  const keyword = { type: 'keyword', ignore_above: 1_024 };
  const flat = type === 'OpenSearch' ? { type: 'flat_object' } : { type: 'flattened', ignore_above: 1_024 };
  const keywords = (names: string, others: object = {}) => ({
    properties: { ...Object.fromEntries(names.split(' ').map((name) => [name, keyword])), ...others },
  });
  const event = keywords('type reason', {
    count: { type: 'long' },
    metadata: keywords('uid'),
    source: keywords('component'),
    involved_object: keywords('kind name uid'),
  });
  const mappings = keywords('stream', {
    '@timestamp': { type: 'date_nanos' },
    message: { type: 'text', norms: false },
    json: flat,
    data_stream: keywords('type dataset namespace'),
    event: keywords('dataset'),
    orchestrator: keywords('type', { cluster: keywords('name') }),
    host: keywords('name'),
    service: keywords('name'),
    container: keywords('id', { image: keywords('name') }),
    kubernetes: keywords('namespace namespace_uid', {
      node: keywords('name'),
      pod: keywords('name uid'),
      container: keywords('name'),
      owner: keywords('kind name'),
      labels: flat,
      event,
    }),
  });
  return {
    index_patterns: (['container', 'event', 'system'] as const).map((kind) => dataStreamOf(kind, clusterName)),
    data_stream: {},
    priority: 200, // Above Elasticsearch's own template for `logs-*-*`.
    template: { mappings: { dynamic: false, ...mappings } },
    _meta: { managed_by: 'troupe' },
  };
}
