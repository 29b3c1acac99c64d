/** Stores a stack's revisions in Secrets, as compressed JSON, and copies of the Secrets and ConfigMaps of old versions. */
import { hasCode, ignoring } from '../../client/server-error.js';
import { HUB_ONLY_ANNOTATION } from '../../schemas/federation/federated-namespace.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { hashOf, uniqueName } from '../../schemas/stacks/object-names.js';
import { stackLabels, toLabelValue } from '../../schemas/stacks/stack-labels.js';
import type { Manifest } from '../convert/conversion.js';
import { claimsHelmTrust } from './forged-objects.js';
import { type History, type Revision, REVISIONS_MAX } from './revisions.js';
import type { StackApi } from './stack-api.js';
import { idOf } from './stack-objects.js';

const REVISION_TYPE = 'stack.troupe.dev/revision.v1';
/** The name ends with the revision's number, a count of its rewrites, and the index of the part. */
const PART_NAME = /^revision\.[^.]+\.(\d+\.\d+)\.\d+$/;
/** In base64. A Secret holds 1 MiB. */
const PART_LENGTH = 1_200_000;
const REVISION_BYTES_MAX = 64 << 20;

interface Stored {
  readonly revision: Revision;
  readonly parts: readonly KubeObject[];
}

const isInHistory = (stack: string, { metadata }: KubeObject): boolean =>
  metadata.labels?.[stackLabels.history] === toLabelValue(stack);

/** Uses only what browsers have too, but not `Response`, which takes Node.js long to load. */
async function transform(input: Blob, through: CompressionStream): Promise<Blob> {
  const reader = input.stream().pipeThrough<Uint8Array<ArrayBuffer>>(through).getReader();
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  for (let size = 0; size <= REVISION_BYTES_MAX;) {
    const { value } = await reader.read();
    if (!value) return new Blob(chunks);
    chunks.push(value);
    size += value.length;
  }
  throw new Error('the deployment changes too much to be recorded: deploy some of its services first');
}

async function encode(revision: Revision): Promise<string> {
  const compressed = await transform(new Blob([JSON.stringify(revision)]), new CompressionStream('gzip'));
  return btoa(Array.from(new Uint8Array(await compressed.arrayBuffer()), (byte) => String.fromCharCode(byte)).join(''));
}

/** Rejects if a part is missing or damaged. */
async function decode(parts: readonly KubeObject[]): Promise<Revision> {
  const bytes = Uint8Array.from(atob(parts.map(({ data }) => data.part).join('')), (byte) => byte.charCodeAt(0));
  const text = await (await transform(new Blob([bytes]), new DecompressionStream('gzip'))).text();
  const revision = JSON.parse(text) as Revision;
  if (revision.number !== numberOf(parts[0]!) || !Array.isArray(revision.changes)) throw new Error('not a revision');
  return revision;
}

const numberOf = ({ metadata }: KubeObject): number => Number.parseInt(PART_NAME.exec(metadata.name)![1]!, 10);

const partsIn = (objects: Iterable<KubeObject>): KubeObject[] =>
  [...objects].filter(({ type, metadata }) => type === REVISION_TYPE && PART_NAME.test(metadata.name));

export class HistoryStore {
  /** Set if the server refuses the Secrets, as under a full quota. The history then lasts only for this command. */
  refusal: string | undefined;

  private constructor(
    private readonly api: StackApi,
    private readonly stack: string,
    private readonly objects: Map<string, KubeObject>,
    private stored: readonly Stored[],
    /**
     * The parts of a damaged revision and of each earlier one, newest first. A rollback past it would undo too much, so
     * they are not in the history. They are kept for as long as whole revisions, because the damage may be repaired.
     */
    private withheld: readonly (readonly KubeObject[])[],
  ) {}

  /** `objects` include the namespace's Secrets and ConfigMaps. What an interrupted save has left is ignored. */
  static async open(api: StackApi, stack: string, objects: readonly KubeObject[]): Promise<HistoryStore> {
    const own = objects.filter((object) => isInHistory(stack, object));
    const padded = ({ metadata }: KubeObject) => metadata.name.replaceAll(/\d+/g, (digits) => digits.padStart(9, '0'));
    const sorted = partsIn(own).sort((a, b) => (padded(a) < padded(b) ? -1 : 1));
    const byNumber = new Map<number, Stored>();
    const unreadable: number[] = [];
    for (const [version, parts] of Map.groupBy(sorted, ({ metadata }) => PART_NAME.exec(metadata.name)![1]!)) {
      const revision = await decode(parts).catch(() => undefined);
      if (revision) byNumber.set(revision.number, { revision, parts });
      // An interrupted save leaves only full parts of the newest revision.
      else if (!parts.includes(sorted.at(-1)!) || parts.some(({ data }) => data?.part?.length !== PART_LENGTH))
        unreadable.push(Number.parseInt(version, 10));
    }
    const lost = unreadable.findLast((number) => !byNumber.has(number));
    const stored = [...byNumber.values()].filter(({ revision }) => revision.number > (lost ?? 0)).reverse();
    const earlier = sorted.filter((part) => numberOf(part) <= (lost ?? 0));
    const withheld = [...Map.groupBy(earlier, numberOf).values()].reverse();
    return new HistoryStore(api, stack, new Map(own.map((one) => [idOf(one), one])), stored, withheld);
  }

  get damagedNumber(): number | undefined {
    const part = this.withheld[0]?.[0];
    return part && numberOf(part);
  }

  /** Set if the history ends at a damaged revision. */
  get damage(): string | undefined {
    const names = this.withheld[0]?.map(({ metadata }) => metadata.name).join(', ');
    return (
      names &&
      `revision ${this.damagedNumber} is damaged, so only later deployments can be rolled back: to go back further, restore the Secret ${names} from a backup`
    );
  }

  get history(): History {
    return this.stored.map(({ revision }) => revision);
  }

  /** Writes the revisions that differ, and only then deletes what they replace. */
  async save(history: History): Promise<void> {
    const stored: Stored[] = [];
    for (const revision of history)
      stored.push(
        this.stored.find((one) => deepEqual(one.revision, revision)) ??
          (await this.#write(revision).catch((error: unknown) => this.#refused(error, revision))),
      );
    // Older revisions do not apply to a stack whose last change is not on record.
    this.stored =
      this.refusal === undefined ? stored : stored.slice(0, 1).map(({ revision }) => ({ revision, parts: [] }));
    const room = this.refusal === undefined ? Math.max(0, REVISIONS_MAX - stored.length) : 0;
    this.withheld = this.withheld.slice(0, room);
    const kept = new Set([...this.stored.flatMap(({ parts }) => parts), ...this.withheld.flat()]);
    await this.#delete(partsIn(this.objects.values()).filter((part) => !kept.has(part)));
  }

  /** Returns the name of a copy of a Secret or ConfigMap, which depends on its content. */
  async copy({ metadata, ...content }: Manifest): Promise<string> {
    // The content comes from a revision, which any user who may write Secrets can forge.
    if (!['Secret', 'ConfigMap'].includes(content.kind) || claimsHelmTrust({ ...content, metadata }))
      throw new Error(`cannot copy ${content.kind} ${metadata.name}: the history of stack ${this.stack} is damaged`);
    const name = `${metadata.name}.${hashOf(JSON.stringify([content['data'], content['binaryData']]), 10)}`;
    if (!this.objects.has(`${content.kind}/${name}`)) await this.#apply({ ...content, metadata: { name, labels: {} } });
    return name;
  }

  /** `used` are IDs. Deletes nothing while a revision is damaged, because it may use any copy. */
  async deleteCopiesExcept(used: ReadonlySet<string>): Promise<void> {
    if (this.damage) return;
    await this.#delete(
      [...this.objects.values()].filter((one) => !PART_NAME.test(one.metadata.name) && !used.has(idOf(one))),
    );
  }

  #refused(error: unknown, revision: Revision): Stored {
    if (!hasCode(error, 400, 403, 422)) throw error;
    this.refusal = error.status.message ?? error.message;
    return { revision, parts: [] };
  }

  async #write(revision: Revision): Promise<Stored> {
    const prefix = `revision.${uniqueName(toLabelValue(this.stack))}.${revision.number}.`;
    const names = partsIn(this.objects.values()).map(({ metadata }) => metadata.name);
    const rewrites = names.filter((name) => name.startsWith(prefix)).map((name) => Number(name.split('.').at(-2)) + 1);
    const text = await encode(revision);
    const parts: KubeObject[] = [];
    for (let start = 0; start < text.length; start += PART_LENGTH) {
      const name = `${prefix}${Math.max(0, ...rewrites)}.${parts.length}`;
      const metadata = { name, labels: {}, annotations: { [HUB_ONLY_ANNOTATION]: 'true' } };
      const data = { part: text.slice(start, start + PART_LENGTH) };
      parts.push(await this.#apply({ apiVersion: 'v1', kind: 'Secret', metadata, type: REVISION_TYPE, data }));
    }
    return { revision, parts };
  }

  async #apply({ metadata, ...content }: Manifest): Promise<KubeObject> {
    const labels = { [stackLabels.history]: toLabelValue(this.stack) };
    const object = await this.api.apply({ ...content, metadata: { ...metadata, labels } });
    this.objects.set(idOf(object), object);
    return object;
  }

  async #delete(objects: readonly KubeObject[]): Promise<void> {
    await Promise.all(objects.map((object) => this.api.delete(object).catch(ignoring(403))));
    for (const object of objects) this.objects.delete(idOf(object));
  }
}
