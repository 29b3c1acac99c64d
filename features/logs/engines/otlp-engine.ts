/** Sends logs by OTLP/HTTP with protobuf, with the attributes of OpenTelemetry's semantic conventions. */
import type { Delivered, LogBatch, LogSource, SendResult, ShippedLine } from '../../../schemas/log-sinks/log-batch.js';
import type { SinkTarget } from '../../../schemas/log-sinks/log-sink.js';
import {
  type Attributes,
  OTLP_CONTENT_TYPE,
  parsePartialSuccess,
  signalUrl,
  writeAttributes,
  writeResource,
} from '../../../runtime/otlp/otlp.js';
import { ProtoWriter } from '../../../runtime/otlp/proto-writer.js';
import {
  addResults,
  bodyText,
  type Engine,
  type EngineHttp,
  nothingDelivered,
  sendHalves,
  SinkError,
  statusError,
  toExcerpt,
  toFailure,
} from './engine.js';

type Item = readonly [source: LogSource, line: ShippedLine];

/** One batch on its way to the receiver. */
interface Delivery {
  readonly node: string | undefined;
  /** How many more times the lines of one source may be split to find those that the receiver refuses. */
  splitsLeft: number;
  probe?: Promise<Delivered>;
}

/** Enough to isolate two lines in the largest batch. */
const SPLITS_MAX = 26;

const severities = { Normal: [9, 'INFO'], Warning: [13, 'WARN'] } as const;

export class OtlpEngine implements Engine {
  constructor(
    private readonly target: SinkTarget,
    private readonly http: EngineHttp,
  ) {}

  send({ node, streams }: LogBatch): Promise<SendResult> {
    const items = streams.flatMap(({ source, lines }) => lines.map((line): Item => [source, line]));
    return this.#post({ node, splitsLeft: SPLITS_MAX }, items).catch(toFailure);
  }

  async #post(delivery: Delivery, items: readonly Item[]): Promise<Delivered> {
    const writer = new ProtoWriter();
    for (const [source, lines] of Map.groupBy(items, ([of]) => of))
      writeResource(writer, resourceOf(source, delivery.node, this.target.clusterName), () => {
        for (const [, line] of lines) writer.message(2, () => writeRecord(writer, source, line));
      });
    const body = { type: OTLP_CONTENT_TYPE, bytes: writer.bytes };
    const response = await this.http({ method: 'POST', url: signalUrl(this.target.url, 'logs'), body });
    const { status } = response;
    if (status === 413) return sendHalves(items, (half) => this.#post(delivery, half));
    // Loki answers a request without records with 422.
    if (items.length === 0 && status === 422) return nothingDelivered;
    // Only 400 blames the data. The cause of any other status can be fixed, and the archive keeps the lines until then.
    if (status === 400 && items.length > 0) return this.#isolate(delivery, items, toExcerpt(bodyText(response)));
    if (status < 200 || status > 299) throw statusError('the export', status, bodyText(response));
    const partial = parsePartialSuccess(response.body);
    if (!partial) throw new SinkError('EngineError', 'the response is not that of an OTLP receiver; check spec.url');
    const rejected = Math.min(partial.rejected, items.length);
    const lastRejection = rejected > 0 ? toExcerpt(partial.message) : undefined;
    return { ...nothingDelivered, lines: items.length - rejected, rejected, lastRejection };
  }

  /** Handles the status 400, so that a bad line takes few others with it, and none of another source. */
  async #isolate(delivery: Delivery, items: readonly Item[], lastRejection: string): Promise<Delivered> {
    const groups = [...Map.groupBy(items, ([source]) => source).values()];
    if (groups.length > 1) {
      const middle = groups.length >> 1;
      const first = await this.#post(delivery, groups.slice(0, middle).flat());
      return addResults(first, await this.#post(delivery, groups.slice(middle).flat()));
    }
    // A server that refuses an empty request too, as a TLS port does for plain HTTP, says nothing about the lines.
    await (delivery.probe ??= this.#post(delivery, []));
    if (items.length > 1 && delivery.splitsLeft-- > 0) return sendHalves(items, (half) => this.#post(delivery, half));
    return { ...nothingDelivered, rejected: items.length, lastRejection };
  }
}

function resourceOf(source: LogSource, node: string | undefined, clusterName: string): Attributes {
  const { kind, labels = {}, container, owner } = source;
  const shared = {
    'k8s.cluster.name': clusterName,
    'k8s.node.name': node,
    'k8s.namespace.name': source.namespace || undefined,
  };
  if (kind === 'event') return { ...shared, 'service.name': 'kubernetes-events' };
  if (kind === 'system') return { ...shared, 'service.name': `troupe-${container}` };
  return {
    ...Object.fromEntries(Object.entries(labels).map(([key, value]) => [`k8s.pod.label.${key}`, value])),
    ...(owner && { [`k8s.${owner.kind.toLowerCase()}.name`]: owner.name }),
    ...shared, // After the owner, whose kind may be Node or Namespace.
    'service.name': labels['app.kubernetes.io/name'] ?? labels['app'] ?? container,
    'k8s.namespace.uid': source.namespaceUid,
    'k8s.pod.name': source.pod,
    'k8s.pod.uid': source.podUid,
    'k8s.container.name': container,
    'container.id': source.id,
    'container.image.name': source.image,
  };
}

function writeRecord(writer: ProtoWriter, { kind, id, event }: LogSource, line: ShippedLine): void {
  const [lineId, time, isStderr, text] = line;
  writer.fixed64(1, toUnixNano(time));
  if (event) {
    const [number, name] = severities[event.type === 'Warning' ? 'Warning' : 'Normal'];
    writer.whole(2, number);
    writer.text(3, name);
  }
  writer.message(5, () => writer.text(1, text));
  const stream = kind === 'container' ? (isStderr ? 'stderr' : 'stdout') : undefined;
  writeAttributes(writer, 6, { 'log.iostream': stream, 'log.record.uid': `${id}-${lineId}` });
  if (!event) return;
  writeAttributes(writer, 6, {
    'k8s.event.uid': event.uid,
    'k8s.event.reason': event.reason,
    'k8s.event.count': event.count,
    'k8s.event.reporting_controller': event.reporter,
    'k8s.object.kind': event.object.kind,
    'k8s.object.name': event.object.name,
    'k8s.object.uid': event.object.uid,
  });
}

function toUnixNano(time: string): bigint {
  const seconds = Date.parse(`${time.slice(0, 19)}Z`) / 1_000 || 0;
  return BigInt(seconds) * 1_000_000_000n + BigInt(time.slice(20, -1).padEnd(9, '0'));
}
