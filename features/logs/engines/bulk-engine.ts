/** Sends logs with the bulk API of Elasticsearch and OpenSearch. Document IDs make a repeated batch harmless. */
import type { Delivered, LogBatch, SendResult, ShippedLine } from '../../../schemas/log-sinks/log-batch.js';
import type { SinkTarget } from '../../../schemas/log-sinks/log-sink.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { EcsDocuments, indexTemplateOf } from './ecs-documents.js';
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

/** Every document repeats its pod's labels, so a batch can grow to many times its size. */
const REQUEST_LENGTH_MAX = 4 * 1024 * 1024;
/** An engine that has lost the template would create an index with dynamic mappings. */
const TEMPLATE_CHECK_MS = 60_000;
const ITEM_RETRIES_MAX = 2;
const RESPONSE_FILTER = 'filter_path=items.*.status,items.*.error.type,items.*.error.reason,error.type,error.reason';

type Item = readonly [documents: EcsDocuments, line: ShippedLine];

interface Attempt {
  /** The documents have neither labels nor parsed JSON. */
  readonly isPlain: boolean;
  readonly retries: number;
}

interface ItemResult {
  readonly status?: number;
  readonly error?: { readonly type?: string; readonly reason?: string };
}

const describe = ({ error }: ItemResult): string => toExcerpt(`${error?.type}: ${error?.reason}`);

/** An ID that exists is from an earlier attempt. */
const isStored = ({ status }: ItemResult): boolean => status === 201 || status === 200 || status === 409;

/** Engines have bugs that unusual JSON triggers, and a line that always fails would block its container's log. */
const mayBeBadDocument = ({ status }: ItemResult): boolean => status === 400 || status === 500;

/**
 * Plain documents all have the same shape, so only the length of a line can be at fault. Any other error, such as a
 * closed index or `host` mapped as a keyword, would hit every line. Those wait in the archive until it is fixed.
 */
const isBadDocument = ({ status, error }: ItemResult): boolean =>
  status === 400 && (error?.reason ?? '').includes('immense term');

export class BulkEngine implements Engine {
  readonly #base: string;
  #template: { readonly atMs: number; readonly checked: Promise<void> } | undefined;

  constructor(
    private readonly target: SinkTarget,
    private readonly http: EngineHttp,
    private readonly clock: Pick<Clock, 'monotonic'>,
  ) {
    this.#base = target.url.replace(/(?<!\/)\/+$/, '');
  }

  async send({ node, streams }: LogBatch): Promise<SendResult> {
    const items = streams.flatMap(({ source, lines }) => {
      const documents = new EcsDocuments(this.target, node, source);
      return lines.map((line): Item => [documents, line]);
    });
    try {
      if (this.target.bulk?.installTemplate !== false) await this.#ensureTemplate(items.length === 0);
      else if (items.length === 0) await this.#checkConnection();
      return await this.#sendItems(items, { isPlain: false, retries: 0 });
    } catch (error) {
      this.#template = undefined;
      return toFailure(error);
    }
  }

  async #checkConnection(): Promise<void> {
    const response = await this.http({ method: 'GET', url: `${this.#base}/` });
    // A user who may only write is authenticated, but may not read this page.
    if (![200, 403].includes(response.status)) throw statusError('GET /', response.status, bodyText(response));
  }

  #ensureTemplate(isForced: boolean): Promise<void> {
    const atMs = this.clock.monotonic();
    if (isForced || !this.#template || atMs - this.#template.atMs > TEMPLATE_CHECK_MS)
      this.#template = { atMs, checked: this.#installTemplate() };
    return this.#template.checked;
  }

  /** An existing template is left alone, because an administrator may have edited it. */
  async #installTemplate(): Promise<void> {
    const url = `${this.#base}/_index_template/troupe-${this.target.clusterName}`;
    let response = await this.http({ method: 'GET', url: `${url}?filter_path=index_templates.name,error` });
    if (response.status === 404) {
      const bytes = Buffer.from(JSON.stringify(indexTemplateOf(this.target)));
      response = await this.http({ method: 'PUT', url, body: { type: 'application/json', bytes } });
    }
    if (response.status !== 200)
      throw statusError('installing the index template', response.status, errorOf(response.body));
  }

  async #sendItems(items: readonly Item[], attempt: Attempt): Promise<Delivered> {
    let total = nothingDelivered;
    for (let first = 0; first < items.length;) {
      let body = '';
      let end = first;
      for (; end < items.length && body.length < REQUEST_LENGTH_MAX; end++) {
        const [documents, line] = items[end]!;
        body += documents.encode(line, attempt.isPlain);
      }
      total = addResults(total, await this.#post(items.slice(first, end), body, attempt));
      first = end;
    }
    return total;
  }

  async #post(items: readonly Item[], text: string, attempt: Attempt): Promise<Delivered> {
    const { isPlain, retries } = attempt;
    const body = { type: 'application/x-ndjson', bytes: Buffer.from(text) };
    const response = await this.http({ method: 'POST', url: `${this.#base}/_bulk?${RESPONSE_FILTER}`, body });
    if (response.status === 413) return sendHalves(items, (half) => this.#sendItems(half, attempt));
    if (response.status !== 200) throw statusError('the bulk request', response.status, errorOf(response.body));
    const results = parseItems(response.body, items.length);
    const isRefused = isPlain ? isBadDocument : mayBeBadDocument;
    const isFailed = (result: ItemResult) => !isStored(result) && !isRefused(result);
    const [refused, failed] = [
      items.filter((_, i) => isRefused(results[i]!)),
      items.filter((_, i) => isFailed(results[i]!)),
    ];
    const lines = items.length - refused.length - failed.length;
    // If only some shards are overloaded, their items are sent again alone. Otherwise the sender backs off.
    const failure = results.find(isFailed);
    if (failure && (lines === 0 || retries === ITEM_RETRIES_MAX))
      throw statusError('storing a document', failure.status ?? 0, describe(failure));
    const stored = { ...nothingDelivered, lines, simplified: isPlain ? lines : 0 };
    const total = addResults(stored, await this.#sendItems(failed, { isPlain, retries: retries + 1 }));
    if (refused.length === 0) return total;
    const explained = { ...total, lastRejection: describe(results.findLast(isRefused)!) };
    return addResults(
      explained,
      isPlain ? { rejected: refused.length } : await this.#sendItems(refused, { isPlain: true, retries }),
    );
  }
}

/** A status 200 without a result for each item, such as a proxy's login page, acknowledges nothing. */
function parseItems(body: Buffer, count: number): ItemResult[] {
  const items = parseBody<{ items?: readonly ({ create?: ItemResult } | null)[] }>(body)?.items;
  if (!Array.isArray(items) || items.length !== count)
    throw new SinkError('EngineError', 'the response is not that of a bulk request; check spec.url and spec.type');
  return items.map((item: { create?: ItemResult } | null) => item?.create ?? {});
}

function errorOf(body: Buffer): string {
  const parsed = parseBody<ItemResult>(body);
  return parsed?.error?.reason ? describe(parsed) : bodyText({ status: 0, body });
}

function parseBody<T>(body: Buffer): T | undefined {
  try {
    return (JSON.parse(body.toString()) as T | null) ?? undefined;
  } catch {
    return undefined;
  }
}
