/** Performs a plan's actions on objects. An action that makes no sense at its time is left out. */
import { type KubeObject, keyOfObject } from '../../../schemas/meta/object.js';
import { Node } from '../../../sdk/definitions/built-in-kinds.js';
import type { Manifest } from '../../../sdk/definitions/kind.js';
import { isSameKind } from '../../../sdk/manifests/names.js';
import { SetupError } from '../findings/finding.js';
import type { RunContext } from '../findings/run-context.js';
import { abbreviate, changedFields, nameOf } from '../findings/story.js';
import type { WriteLog } from '../findings/write-log.js';
import type { AdminClient } from './admin-client.js';
import { nodeLabelsOf } from './install-extension.js';

/** Long enough for a new leader to remove a finalizer. */
const GONE_MS = 40_000;
const ABSENT_MS = 3_000;

function fieldsOf({ apiVersion: _apiVersion, kind: _kind, metadata: _metadata, ...fields }: Manifest): object {
  return fields;
}

const show = (object: Manifest): string =>
  abbreviate(JSON.stringify((object as { spec?: unknown }).spec ?? fieldsOf(object)), 120);

export class Workload {
  /** Why the API server last rejected a generated object. */
  rejection: string | undefined;
  readonly #created = new Map<string, Manifest>();

  constructor(
    private readonly run: RunContext,
    private readonly client: AdminClient,
    private readonly writes: WriteLog,
  ) {}

  get hasCreated(): boolean {
    return this.#created.size > 0;
  }

  /** The objects that it has created, and that still exist. */
  get objects(): KubeObject[] {
    return [...this.#created.values()].flatMap((object) => this.client.get(object) ?? []);
  }

  /** Waits for an object of the same name that is being deleted. */
  async create(object: Manifest): Promise<void> {
    const { client, run } = this;
    await client.waitFor(() => !client.get(object)?.metadata.deletionTimestamp, GONE_MS);
    const { code, failure } = await client.create(object);
    if (code === 409) return;
    if (failure && run.extension.type === 'operator' && run.extension.test?.samples?.length)
      throw new SetupError(`the API server rejects one of test.samples: ${failure}`);
    if (failure) return void (this.rejection = failure);
    this.#created.set(nameOf(object), object);
    this.#record(`creates ${nameOf(object)}: ${show(object)}`);
  }

  async edit(object: Manifest): Promise<void> {
    const before = this.client.get(object);
    if (!before) return;
    const { labels, annotations } = object.metadata;
    const patch = Object.entries(fieldsOf(object)).map(([name, value]: [string, unknown]) => ({
      op: 'add',
      path: `/${name}`,
      value,
    }));
    // An edit may be rejected, for example if a field is immutable.
    if (patch.length > 0 && (await this.client.patch(object, patch)).failure) return;
    if (labels ?? annotations) await this.client.patch(object, { metadata: { labels, annotations } });
    if (changedFields(before, this.client.get(object)).length > 0)
      this.#record(`edits ${nameOf(object)}: ${show(object)}`);
  }

  async delete(object: Manifest, isForeground = false): Promise<void> {
    const stored = this.client.get(object);
    if (!stored || stored.metadata.deletionTimestamp) return;
    await this.client.delete(object, isForeground ? { propagationPolicy: 'Foreground' } : {});
    this.#record(`deletes ${nameOf(object)}${isForeground ? ' with --cascade=foreground' : ''}`);
  }

  async deleteChild(pick: number): Promise<void> {
    const child = this.#pickChild(pick);
    // Pods cannot start with a claim that is being deleted, and no operator can undo that.
    if (child && !child.kind.startsWith('PersistentVolume')) await this.delete(child);
  }

  async editChild(pick: number): Promise<void> {
    const child = this.#pickChild(pick);
    if (!child) return;
    const [key] = Object.keys((child['data'] ?? {}) as object);
    const replicas: unknown = child['spec']?.replicas;
    // The value is also valid base64, as a Secret needs.
    const other = key ? { data: { [key]: 'edit' } } : { metadata: { annotations: { 'example.test/note': 'edit' } } };
    const patch = typeof replicas === 'number' ? { spec: { replicas: replicas + 1 } } : other;
    if (!(await this.client.patch(child, patch)).failure)
      this.#record(`edits ${nameOf(child)}: ${JSON.stringify(patch)}`);
  }

  /** Deletes one of `test.objects`, and creates it again a little later. */
  async replaceInput(pick: number): Promise<void> {
    const { client, run } = this;
    const inputs = (run.extension.test?.objects ?? [])
      .map((object) => client.locate(object))
      .filter((object) => client.kindOf(object).namespaced);
    const input = inputs[pick % inputs.length];
    // The deletion of an object with a finalizer may never finish, and it could then not be restored.
    if (!input || client.get(input)?.metadata.finalizers?.length !== undefined) return;
    await this.delete(input);
    await client.sleep(ABSENT_MS);
    await client.waitFor(() => !client.get(input), GONE_MS);
    if (!(await client.create(input)).failure) this.#record(`creates ${nameOf(input)} again`);
  }

  /** Removes a node's labels, and restores them a little later. */
  async relabelNode(pick: number): Promise<void> {
    const all = nodeLabelsOf(this.run.extension);
    const [labels = {}, node] = [all[pick % all.length], Node.of(`node-${(pick % all.length) + 1}`, {})];
    const names = Object.keys(labels);
    if (names.length === 0) return;
    await this.client.patch(node, { metadata: { labels: Object.fromEntries(names.map((name) => [name, null])) } });
    this.#record(`removes the labels of ${nameOf(node)}`);
    await this.client.sleep(ABSENT_MS);
    await this.client.patch(node, { metadata: { labels } });
    this.#record(`restores the labels of ${nameOf(node)}`);
  }

  /** Only the kinds in `owns` are watched, so an operator cannot be expected to repair others. */
  #pickChild(pick: number): KubeObject | undefined {
    const { extension } = this.run;
    const owns = extension.type === 'operator' ? (extension.owns ?? []) : [];
    const children = this.writes
      .created()
      .map(({ object }) => object)
      .filter((object) => object.metadata.ownerReferences && owns.some((kind) => isSameKind(kind, object)))
      .sort((a, b) => (a.kind + keyOfObject(a) < b.kind + keyOfObject(b) ? -1 : 1));
    return children[pick % children.length];
  }

  #record(text: string): void {
    this.run.story.add('user', text);
    this.writes.reset();
  }
}
