/** Records the writes of an operator that change something, and lets a fault strike one of them. */
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { tryParseJson } from '../../../schemas/meta/try-parse-json.js';
import { changedFields, nameOf } from '../../../simulator/extension/findings/story.js';
import { type Answer, type ProxiedWrite, typeOf } from '../../test-cluster/proxy/api-proxy.js';
import { differsInContent } from '../judge/object-fields.js';
import { isLock, isRoutine } from './cluster-mirror.js';

/** Far more than a step needs to count as endless. */
const WRITES_MAX = 20_000;
const REFUSALS_MAX = 10;
/** A correct operator gets the others too, in races. */
const REFUSAL_CODES = [400, 403, 405, 413, 415, 422];

export interface Write {
  readonly step: number;
  readonly atMs: number;
  readonly verb: 'create' | 'update' | 'delete';
  /** Such as `deployments.apps`. */
  readonly type: string;
  readonly subresource: string | undefined;
  /** As it was stored, or before its deletion. */
  readonly object: KubeObject;
  readonly text: string;
  readonly changesOnlyTimes?: boolean;
}

export interface WriteFault {
  /** Whether it strikes before the write is stored. */
  readonly isBefore: boolean;
  /** `earlier` are the writes so far. */
  matches(write: Write, earlier: readonly Write[]): boolean;
  strike(write: Write): Answer | undefined;
}

export class WriteRecorder {
  readonly writes: Write[] = [];
  /** The API server's messages. */
  readonly refusals = new Set<string>();
  /** The leader locks that the operator has written, by their paths. */
  readonly locks = new Map<string, KubeObject>();
  step = 0;
  /** It is removed when it has struck. */
  fault: WriteFault | undefined;

  constructor(
    private readonly client: ClusterClient,
    private readonly onWrite: (write: Write) => void,
  ) {}

  async intercept(request: ProxiedWrite): Promise<Answer | undefined> {
    if (request.isDryRun) return request.send();
    const before = await this.#readBefore(request);
    const planned = this.fault?.isBefore ? await this.#predict(request, before) : undefined;
    if (planned && this.fault?.matches(planned, this.writes)) return this.#strike(planned);
    const answer = await request.send();
    this.#noteLockOrRefusal(request, answer);
    const write = this.#writeOf(request, before, answer);
    if (!write) return answer;
    const isStruck = this.fault && !this.fault.isBefore && this.fault.matches(write, this.writes);
    if (this.writes.length < WRITES_MAX) this.writes.push(write);
    this.onWrite(write);
    return isStruck ? this.#strike(write) : answer;
  }

  #strike(write: Write): Answer | undefined {
    const fault = this.fault!;
    this.fault = undefined;
    return fault.strike(write);
  }

  async #readBefore({ method, path, target }: ProxiedWrite): Promise<KubeObject | undefined> {
    if (target.name === undefined || isRoutine(target.resource)) return undefined;
    // A POST to a subresource, such as an eviction, concerns the object itself.
    const where = method === 'POST' ? path.slice(0, path.lastIndexOf('/')) : path;
    return this.client.get<KubeObject>(where).catch((error: unknown) => {
      if (error instanceof ServerError) return undefined;
      throw error;
    });
  }

  /** Returns what the request would change. */
  async #predict(request: ProxiedWrite, before: KubeObject | undefined): Promise<Write | undefined> {
    if (isRoutine(request.target.resource)) return undefined;
    const accepted = { code: 200, headers: {}, body: Buffer.from('{}') };
    return this.#writeOf(request, before, isDeletion(request) ? accepted : await request.send(true));
  }

  #noteLockOrRefusal({ path, target }: ProxiedWrite, { code, body }: Answer): void {
    if (REFUSAL_CODES.includes(code) && !isRoutine(target.resource) && this.refusals.size < REFUSALS_MAX)
      this.refusals.add(String(objectIn(body)?.['message'] ?? `${path}: ${code}`));
    const object = code < 300 ? objectIn(body) : undefined;
    if (!object?.metadata || !isLock(object)) return;
    this.locks.set(target.name === undefined ? `${path}/${object.metadata.name}` : path, object);
  }

  /** Returns undefined unless the request has changed an object. */
  #writeOf(request: ProxiedWrite, before: KubeObject | undefined, { code, body }: Answer): Write | undefined {
    const { target } = request;
    if (code >= 300 || isRoutine(target.resource)) return undefined;
    const writeOf = (verb: Write['verb'], object: KubeObject, detail = ''): Write | undefined => {
      const place = { step: this.step, atMs: performance.now(), type: typeOf(target), subresource: target.subresource };
      return isLock(object) ? undefined : { ...place, verb, object, text: `${verb}s ${nameOf(object)}${detail}` };
    };
    if (isDeletion(request))
      return before && !before.metadata.deletionTimestamp ? writeOf('delete', before) : undefined;
    const after = objectIn(body);
    // Reviews and tokens are not stored.
    if (!after?.metadata?.uid || (request.method === 'POST' && target.subresource)) return undefined;
    if (!before) return writeOf('create', after);
    const fields = changedFields(before, after);
    const write = fields.length > 0 ? writeOf('update', after, `: ${fields.join(', ')}`) : undefined;
    return write && { ...write, changesOnlyTimes: !differsInContent(before, after) };
  }
}

const isDeletion = ({ method, target }: ProxiedWrite): boolean =>
  method === 'DELETE' || target.subresource === 'eviction';

const objectIn = (body: Buffer): KubeObject | undefined =>
  (tryParseJson(body.toString()) ?? undefined) as KubeObject | undefined;
