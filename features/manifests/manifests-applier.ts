/** One pass over the manifests directory: claim the files, apply their objects, prune, and record the results. */
import { ClusterClient, MACHINE_CLIENT } from '../../client/cluster-client.js';
import { type ResourceType, ResourceTypes } from '../../client/resource-types.js';
import type { InventoryEntry } from '../../schemas/manifests/manifest-file.js';
import { type AppliedObjects, applyObjects, type Failure } from './apply-objects.js';
import { APPLYING, countObjects, outcomeOf, removedOutcome } from './file-outcome.js';
import { consistencyOf, withCopy, withoutCopy } from './file-ownership.js';
import type { ManifestLog } from './manifest-log.js';
import { ManifestRecords } from './manifest-records.js';
import { entryOf, keyOf } from './object-keys.js';
import type { PlannedFile } from './plan-files.js';
import { pruneObjects } from './prune-objects.js';
import type { ManifestsOptions } from './watch-manifests.js';

/** `pruning` means that only removed objects are left to delete. */
export type PassResult = 'done' | 'pruning' | 'failed';

interface Pass {
  readonly client: ClusterClient;
  readonly records: ManifestRecords;
  readonly types: readonly ResourceType[];
  /** The keys of the objects in all files. */
  readonly defined: ReadonlySet<string>;
}

/** Removed objects pile up while pruning is blocked. Beyond this, the oldest are forgotten, and so kept. */
const INVENTORY_MAX = 4_000;

const entriesOf = ({ manifests }: PlannedFile): InventoryEntry[] => manifests.map(({ object }) => entryOf(object));

export class ManifestsApplier {
  readonly #applied: AppliedObjects = new Map();
  #recordsVersion = '';

  constructor(
    private readonly options: ManifestsOptions,
    private readonly log: ManifestLog,
    private readonly signal: AbortSignal,
  ) {}

  /** Whether another node or a user has changed a record since the last pass. */
  haveRecordsChanged(): Promise<boolean> {
    return this.#withRecords(async (_, records) => records.version !== this.#recordsVersion);
  }

  /** Idempotent. `mayPrune` is asked just before pruning. Rejects if the API is unreachable or a record is outdated. */
  run(files: readonly PlannedFile[], mayPrune: () => Promise<boolean>): Promise<PassResult> {
    return this.#withRecords(async (client, records) => {
      const known = await ResourceTypes.of(client);
      const defined = new Set(files.flatMap(entriesOf).map((entry) => keyOf(known.all, entry)));
      const pass = { client, records, types: known.all, defined };
      const owned: PlannedFile[] = [];
      for (const file of files) if (await this.#claim(pass, file)) owned.push(file);
      // An object that has left the directory is applied again when it returns.
      for (const key of this.#applied.keys()) if (!defined.has(key)) this.#applied.delete(key);
      const validFiles = new Set(files.filter(({ error }) => error === undefined).map(({ name }) => name));
      const context = { client, applied: this.#applied, validFiles, signal: this.signal };
      const failures = await applyObjects(
        context,
        known,
        owned.flatMap(({ manifests }) => manifests),
      );
      // A missing object may have moved to the file that fails.
      const blocker = files.find(({ error }) => error !== undefined)?.name ?? failures[0]?.file;
      const results = new Set<PassResult>();
      for (const file of owned) {
        const own = failures.filter((failure) => failure.file === file.name);
        results.add(await this.#finish(pass, file, own, blocker, mayPrune));
      }
      const names = new Set(files.map(({ name }) => name));
      for (const name of records.files) if (!names.has(name)) await this.#release(pass, name);
      this.#recordsVersion = records.version;
      if (results.has('failed') || files.some(({ isBusy }) => isBusy)) return 'failed';
      return results.has('pruning') ? 'pruning' : 'done';
    });
  }

  /** Returns whether this node owns the file. New objects are recorded first, so that a crash cannot orphan them. */
  async #claim({ records, types }: Pass, file: PlannedFile): Promise<boolean> {
    const { node, isMember } = this.options;
    const before = records.stateOf(file.name);
    const state = withCopy(before, { node, hash: file.hash }, isMember);
    if (state.node !== node) {
      await records.write(file.name, state);
      const conflict = state.hash === file.hash ? undefined : consistencyOf(state)?.message;
      this.log.update(file.name, file.error ?? (conflict && `${file.name}: ${conflict}`));
      return false;
    }
    if (before.node === node && before.hash === file.hash) return true;
    for (const [key, applied] of this.#applied) if (applied.file === file.name) this.#applied.delete(key);
    const byKey = (entry: InventoryEntry) => [keyOf(types, entry), entry] as const;
    const current = new Map(entriesOf(file).map(byKey));
    const former = state.inventory.filter((entry) => !current.has(keyOf(types, entry)));
    await records.write(
      file.name,
      { ...state, inventory: [...former, ...current.values()].slice(-INVENTORY_MAX) },
      APPLYING,
    );
    return true;
  }

  async #finish(
    { client, records, types, defined }: Pass,
    file: PlannedFile,
    failed: readonly Failure[],
    blocker: string | undefined,
    mayPrune: () => Promise<boolean>,
  ): Promise<PassResult> {
    const { name } = file;
    const state = records.stateOf(name);
    const own = new Set(entriesOf(file).map((entry) => keyOf(types, entry)));
    const kept = state.inventory.filter((entry) => own.has(keyOf(types, entry)));
    // An object that has moved is dropped only once its new file is applied, because it might move back or vanish.
    const gone = state.inventory.filter((entry) => !own.has(keyOf(types, entry)));
    const removed = gone.filter((entry) => !defined.has(keyOf(types, entry)));
    const report = (message: string) => this.log.info(name, message);
    const isPruning = blocker === undefined && (removed.length === 0 || (await mayPrune()));
    const { left, error } = isPruning ? await pruneObjects({ client, types, report }, name, removed) : { left: gone };
    const failures = error === undefined ? failed : [{ file: name, describe: () => error, isTransient: false }];
    const warnings = [...this.#applied.values()].flatMap((applied) => (applied.file === name ? applied.warnings : []));
    if (removed.length > 0 && blocker !== undefined && blocker !== name && file.error === undefined)
      warnings.unshift(`${name}: ${countObjects(removed.length)} will be pruned once ${blocker} is fixed`);
    const outcome = outcomeOf(file, failures, warnings);
    const copies = state.copies.filter(({ node }) => this.options.isMember(node));
    await records.write(name, { ...state, copies, inventory: [...left, ...kept] }, outcome);
    this.log.outcome(file, outcome);
    if (failures.length > 0) return 'failed';
    return left.length > 0 && blocker === undefined ? 'pruning' : 'done';
  }

  /** A removed file prunes nothing. Its record stays for as long as it lists an object that no other file has. */
  async #release({ records, types, defined }: Pass, name: string): Promise<void> {
    const { node } = this.options;
    const before = records.stateOf(name);
    const isOwn = before.node === node || (before.node === undefined && before.hash !== undefined);
    this.log.update(name, undefined);
    if (!isOwn && before.copies.every((copy) => copy.node !== node)) return;
    const state = withoutCopy(before, node);
    if (!isOwn) return records.write(name, state);
    const inventory = state.inventory.filter((entry) => !defined.has(keyOf(types, entry)));
    if (inventory.length === 0 && state.copies.length === 0) return records.delete(name);
    const outcome = removedOutcome(inventory.length);
    await records.write(name, { ...state, inventory }, outcome);
    if (before.node === node) this.log.info(name, `${name}: ${outcome.applied.message}`);
  }

  async #withRecords<T>(work: (client: ClusterClient, records: ManifestRecords) => Promise<T>): Promise<T> {
    const client = await ClusterClient.connect({ kubeconfig: this.options.kubeconfig }, MACHINE_CLIENT);
    try {
      return await work(client, await ManifestRecords.read(client, this.options.clock));
    } finally {
      client.close();
    }
  }
}
