/** An engine that speaks the bulk API and OTLP, with the faults that real ones were seen to have. */
import { decode, list, message, text } from '../../../runtime/grpc/protobuf.js';
import type { EngineHttp, EngineRequest } from '../../../features/logs/engines/engine.js';
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import type { HttpsResponse } from '../../../runtime/services/https-call.js';
import type { SinkCredentials } from '../../../schemas/log-sinks/log-sink.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';

export const TOKEN = 'the-secret-token';
/** A line with this JSON key conflicts with the mapping. */
export const CONFLICT_KEY = 'conflict';
const REQUEST_BYTES_MAX = 40_000;
const TIMEOUT_MS = 30_000;

interface Document {
  readonly message: string;
  readonly host?: { readonly name: string };
  readonly json?: object;
}

const value = message({ text: [1, text] });
const resourceLogs = message({
  resource: [1, message({ attributes: [1, list(message({ key: [1, text], value: [2, value] }))] })],
  scope: [2, message({ records: [2, list(message({ body: [5, value] }))] })],
});

const respond = (status: number, body: unknown = ''): HttpsResponse => ({
  status,
  body: Buffer.from(typeof body === 'string' ? body : JSON.stringify(body)),
});

export class SimEngine {
  /** How often each line is stored, by `node text`. */
  readonly stored = new Map<string, number>();
  /** The lines received, including duplicates. */
  received = 0;
  state: 'healthy' | 'flaky' | 'hanging' = 'healthy';
  readonly #ids = new Set<string>();
  #hasTemplate = false;

  constructor(
    private readonly random: SeededRandom,
    private readonly count: (fault: string) => void,
  ) {}

  /** `clock` is the sender's, so a request does not outlive its process. */
  connect({ headers }: SinkCredentials, clock: Clock): EngineHttp {
    return async (request) => {
      const isHanging = this.state === 'hanging';
      await sleep(clock, isHanging ? TIMEOUT_MS : this.random.between(1, 200));
      if (isHanging) throw new Error('context deadline exceeded');
      if (headers['authorization'] !== `Bearer ${TOKEN}`) return respond(401);
      if (this.#fails('request throttled')) return respond(429);
      if (this.#fails('engine unavailable')) return respond(503);
      if (request.method === 'POST' && this.#fails('login page')) return respond(200, '<html>Sign in</html>');
      const response = this.#handle(request);
      await sleep(clock, this.random.between(1, 200));
      if (this.#fails('response lost')) throw new Error('connection reset');
      return response;
    };
  }

  #fails(fault: string, chance = 0.08): boolean {
    const fails = this.state === 'flaky' && this.random.chance(chance);
    if (fails) this.count(fault);
    return fails;
  }

  #handle({ method, url, body }: EngineRequest): HttpsResponse {
    this.#hasTemplate ||= method === 'PUT';
    if (url.includes('/_index_template/')) return respond(this.#hasTemplate ? 200 : 404, {});
    const bytes = body?.bytes ?? Buffer.alloc(0);
    if (bytes.length > REQUEST_BYTES_MAX) {
      this.count('request too large');
      return respond(413);
    }
    if (url.endsWith('/v1/logs')) return this.#export(bytes);
    if (!this.#hasTemplate) return respond(500, 'documents arrived before the template');
    const lines = bytes.toString().trimEnd().split('\n');
    const items = lines.flatMap((line, i) => (i % 2 === 0 ? [{ create: this.#create(line, lines[i + 1]!) }] : []));
    return respond(200, { items });
  }

  #create(action: string, source: string): object {
    const document = JSON.parse(source) as Document;
    this.received++;
    if (this.#fails('item throttled', 0.01)) return { status: 429, error: { type: 'rejected_execution_exception' } };
    if (document.json && CONFLICT_KEY in document.json) {
      this.count('mapping conflict');
      return { status: 400, error: { type: 'mapper_parsing_exception', reason: 'failed to parse field [json]' } };
    }
    if (this.#ids.has(action)) return { status: 409, error: { type: 'version_conflict_engine_exception' } };
    this.#ids.add(action);
    this.#store(document.host?.name, document.message);
    return { status: 201 };
  }

  #export(bytes: Buffer): HttpsResponse {
    for (const { resource, scope } of decode({ all: [1, list(resourceLogs)] }, bytes).all ?? []) {
      const node = resource?.attributes?.find(({ key }) => key === 'k8s.node.name')?.value?.text;
      for (const { body } of scope?.records ?? []) this.#store(node, body?.text ?? '');
      this.received += scope?.records?.length ?? 0;
    }
    return respond(200);
  }

  #store(node: string | undefined, line: string): void {
    const key = `${node ?? ''} ${line}`;
    this.stored.set(key, (this.stored.get(key) ?? 0) + 1);
  }
}
