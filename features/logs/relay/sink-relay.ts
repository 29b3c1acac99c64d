/**
 * Sends the batches of this host's nodes to their sinks. It stores nothing: a node advances its cursors only after the
 * engine has acknowledged a batch, so the loss of a host loses no line.
 */
import { hash } from 'node:crypto';
import { sinkReportsSubject } from '../../../bus/subjects.js';
import { connectEngine } from '../engines/connect-engine.js';
import { type Engine, SinkError, toExcerpt, toFailure } from '../engines/engine.js';
import { resolveEndpoints, type ServiceReference } from '../../../runtime/services/endpoints.js';
import { parseRequestUrl } from '../../../runtime/services/request-url.js';
import { BadRequestError } from '../../../schemas/errors.js';
import type {
  NodeSink,
  SendResult,
  ShipLogs,
  ShipLogsReply,
  SinkReport,
} from '../../../schemas/log-sinks/log-batch.js';
import {
  isSelected,
  type LogSink,
  SECRET_NAMESPACE,
  type SinkCredentials,
} from '../../../schemas/log-sinks/log-sink.js';
import { validateLabelSelector } from '../../../schemas/meta/label-selector.js';
import { keyOf, type Secret } from '../../../schemas/meta/object.js';
import { loadOnce } from '../../../actors/node-links/feeds/follow-type.js';
import { decodeStreams } from './decode-streams.js';
import type { LogSinksDependencies } from './log-sinks.js';
import { noCredentials, readCredentials } from './sink-credentials.js';

/** Per sink, so that one that hangs holds only this many batches in memory, and leaves the others alone. */
const SENDS_MAX = 8;

interface Connection {
  readonly engine: Engine;
  /** Undefined if the sink is unusable. */
  readonly credentials?: SinkCredentials;
}

export class SinkRelay {
  /** By name. */
  readonly #connections = new Map<string, Connection>();
  /** The batches in progress, by UID. */
  readonly #sending = new Map<string, number>();
  #digest: string | undefined;

  constructor(
    private readonly sinks: ReadonlyMap<string, LogSink>,
    private readonly deps: LogSinksDependencies,
  ) {}

  /** Undefined if `forNodes` has not run since the last change. */
  digest(): string | undefined {
    return this.#digest;
  }

  invalidate(name: string): void {
    this.#connections.delete(name);
    this.#digest = undefined;
  }

  async forNodes(): Promise<{ digest: string; sinks: NodeSink[]; uids: string[] }> {
    const secretOf = await this.#secretsOf([...this.sinks.values()]);
    const all = [...this.sinks.values()].sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
    const sinks = all.flatMap((sink) => toNodeSink(sink, this.#connect(sink, secretOf).credentials) ?? []);
    this.#digest = hash('sha256', JSON.stringify(sinks), 'base64url').slice(0, 11);
    return { digest: this.#digest, sinks, uids: all.map(({ metadata }) => metadata.uid) };
  }

  async engineOf(sink: LogSink): Promise<Engine> {
    return this.#connect(sink, await this.#secretsOf([sink])).engine;
  }

  async ship(node: string, { sink: uid, backlog, streams, result }: ShipLogs): Promise<ShipLogsReply> {
    const sink = [...this.sinks.values()].find(({ metadata }) => metadata.uid === uid);
    // The node's next heartbeat corrects its list of sinks.
    if (!sink || (sink.spec.delivery === 'Direct') !== (streams === undefined)) return { kind: 'failed' };
    const report = (sent: SendResult): void =>
      this.deps.bus.publish(sinkReportsSubject, { sink: uid, node, backlog, result: sent } satisfies SinkReport);
    const fail = (error: unknown): never => {
      report(toFailure(error)); // Otherwise the sink would stay Ready while this node's lines wait.
      throw error;
    };
    const outcome = streams ? await this.#send(sink, node, streams).catch(fail) : result && sanitize(result);
    if (outcome === 'busy') return { kind: 'busy' };
    if (!outcome) throw new BadRequestError('shipLogs needs streams or a result');
    report(outcome);
    return { kind: outcome.kind };
  }

  async #send(sink: LogSink, node: string, bytes: Uint8Array): Promise<SendResult | 'busy'> {
    const { uid } = sink.metadata;
    const count = this.#sending.get(uid) ?? 0;
    if (count >= SENDS_MAX) return 'busy';
    this.#sending.set(uid, count + 1);
    try {
      const engine = await this.engineOf(sink);
      const streams = decodeStreams(bytes);
      const isInvalid = this.#connections.get(sink.metadata.name)?.credentials === undefined;
      // The node may not have received the latest selection yet.
      const selected = isInvalid ? [] : streams.filter(({ source }) => isSelected(sink.spec, source));
      return await engine.send({ node, streams: selected });
    } finally {
      const left = this.#sending.get(uid)! - 1;
      if (left === 0) this.#sending.delete(uid);
      else this.#sending.set(uid, left);
    }
  }

  /** Secrets are loaded only if a sink names one. */
  async #secretsOf(sinks: readonly LogSink[]): Promise<((name: string) => Secret | undefined) | undefined> {
    if (sinks.every(({ spec }) => spec.secretName === undefined)) return undefined;
    const secrets = await this.#followSecrets();
    return (name) => secrets.get(keyOf(SECRET_NAMESPACE, name))?.object as Secret | undefined;
  }

  readonly #followSecrets = loadOnce(async () => {
    const secrets = await this.deps.caches.of('secrets');
    for (const name of this.sinks.keys()) this.invalidate(name);
    secrets.subscribe((changes) => {
      for (const [name, { spec }] of this.sinks)
        if (changes.some(({ key }) => key === keyOf(SECRET_NAMESPACE, spec.secretName ?? ''))) this.invalidate(name);
    });
    return secrets;
  });

  #connect(sink: LogSink, secretOf: ((name: string) => Secret | undefined) | undefined): Connection {
    const { name } = sink.metadata;
    const isCurrent = this.sinks.get(name)?.metadata.generation === sink.metadata.generation;
    const connection = (isCurrent ? this.#connections.get(name) : undefined) ?? this.#open(sink, secretOf);
    if (isCurrent) this.#connections.set(name, connection);
    return connection;
  }

  #open({ spec }: LogSink, secretOf: ((name: string) => Secret | undefined) | undefined): Connection {
    const { bus, clock, caches, random, connectEngine: connect = connectEngine } = this.deps;
    const resolveService = (service: ServiceReference) => resolveEndpoints(service, caches, random);
    try {
      validateSpec(spec);
      const { secretName } = spec;
      const credentials = secretName ? readCredentials(secretName, secretOf?.(secretName)) : noCredentials;
      if (Object.keys(credentials.tls).length > 0 && !spec.url.startsWith('https:'))
        throw new SinkError('InvalidSpec', 'the Secret has certificates, but spec.url does not start with https://');
      return { engine: connect(spec, credentials, { bus, clock, resolveService }), credentials };
    } catch (error) {
      const failure = toFailure(error instanceof SinkError ? error : new SinkError('InvalidSpec', String(error)));
      return { engine: { send: async () => failure } };
    }
  }
}

/** Checks what the CRD's schema cannot. Throws an Error. */
function validateSpec({ url, podSelector }: LogSink['spec']): void {
  const { port } = parseRequestUrl(url);
  if (port < 1 || port > 65_535) throw new SinkError('InvalidSpec', `spec.url has the invalid port ${port}`);
  const [problem] = validateLabelSelector(podSelector, 'spec.podSelector');
  if (problem) throw new SinkError('InvalidSpec', `${problem.field}: ${problem.message}`);
}

/** Returns undefined if nodes have nothing to send to the sink, or cannot. */
function toNodeSink({ metadata, spec }: LogSink, credentials: SinkCredentials | undefined): NodeSink | undefined {
  const { sources, namespaces, excludeNamespaces, podSelector, maxBytesPerSecond, type, url, clusterName, bulk } = spec;
  if (!credentials || sources.every((source) => source === 'Events')) return undefined;
  const direct = spec.delivery === 'Direct' && { direct: { target: { type, url, clusterName, bulk }, credentials } };
  const { uid, name } = metadata;
  return { uid, name, sources, namespaces, excludeNamespaces, podSelector, maxBytesPerSecond, ...direct };
}

function sanitize(result: SendResult): SendResult {
  if (result.kind === 'failed') return { ...result, message: toExcerpt(result.message) };
  return { ...result, lastRejection: result.lastRejection && toExcerpt(result.lastRejection) };
}
