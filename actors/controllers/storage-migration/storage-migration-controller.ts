/**
 * Carries out StorageVersionMigrations. Each reconcile writes one batch of objects and reports the progress. The
 * position is kept in memory only: a successor starts again, and objects that are already up to date are not written.
 */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { StatusError } from '../../../schemas/errors.js';
import {
  isInState,
  migratedTypeOf,
  type StorageVersionMigration,
  storageVersionMigration,
} from '../../../schemas/kinds/extensions/storage-version-migration.js';
import { setCondition } from '../../../schemas/meta/conditions.js';
import type { Condition, KubeObject, ObjectKey } from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import { messageOf } from '../write-errors.js';
import type { MigrationPass, ToStorageVersion } from './migration-pass.js';

/** The resource's CRD may be applied together with the migration, so an unknown resource fails only after a while. */
const UNKNOWN_RESOURCE_WAIT_MS = 60_000;
const RECHECK_MS = 2_000;
/** Half the time after which every host has reloaded the encryption configuration. */
const RELOAD_WAIT_MS = 5_000;
/** Leaves room for other writes between batches. */
const PAUSE_MS = 50;
/** Validation and admission would refuse the same write again. */
const FINAL_CODES: readonly number[] = [400, 403, 413, 422];
const MESSAGE_CHARACTERS_MAX = 2_000;

type Reported = Pick<Condition, 'type' | 'status' | 'reason' | 'message'>;

const unfinishedView: ViewSpec<StorageVersionMigration> = {
  type: storageVersionMigration.type,
  project(object) {
    const migration = object as StorageVersionMigration;
    return isInState(migration, 'Succeeded') || isInState(migration, 'Failed') ? undefined : migration;
  },
};

const running = (message: string): Reported[] => [
  { type: 'Running', status: 'True', reason: 'MigrationRunning', message },
];

const finished = (type: 'Succeeded' | 'Failed', message: string): Reported[] => [
  { type: 'Running', status: 'False', reason: 'MigrationCompleted', message: 'Migration completed' },
  { type, status: 'True', reason: `StorageVersionMigration${type}`, message },
];

export class StorageMigrationController implements Controller {
  readonly name = 'storage-version-migrator-controller';
  readonly concurrency = 2;
  /** By the migration's UID. */
  readonly #passes = new Map<string, MigrationPass>();
  #context!: ControllerContext;
  #migrations!: View<StorageVersionMigration>;

  constructor(
    private readonly kinds: KindCatalog,
    private readonly toStorageVersion: ToStorageVersion,
    private readonly store: Pick<SnapshotStore, 'reloadEncryption' | 'countOutdated'>,
  ) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#migrations = await context.views.of(unfinishedView);
    for (const [key] of this.#migrations.all()) context.enqueue(key);
    // Its own progress reports must not cut the pause or the backoff short.
    context.watchChanges(this.#migrations, ({ key, before, after }) => {
      if (before?.metadata.uid === after?.metadata.uid) return [];
      this.#passes.delete(before?.metadata.uid ?? '');
      return [key];
    });
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const migration = this.#migrations.get(key);
    if (!migration) return done;
    const report = (conditions: readonly Reported[]) => this.#report(migration, conditions, client);
    const { group = '', resource } = migration.spec.resource ?? {};
    const kind = this.kinds.kinds.find((one) => one.stored && one.group === group && one.plural === resource);
    if (!kind) {
      const ageMs = this.#context.clock.now() - parseTime(migration.metadata.creationTimestamp);
      if (ageMs < UNKNOWN_RESOURCE_WAIT_MS) return again(RECHECK_MS);
      return report(finished('Failed', `this cluster stores no resource ${migratedTypeOf(migration)}`));
    }
    // The user may have changed the key a moment ago.
    const refusal = await this.store.reloadEncryption?.();
    if (refusal !== undefined) return this.#wait(migration, `--encryption-config was refused: ${refusal}`, client);
    const pass = await this.#passOf(migration, kind.type);
    try {
      if (await pass.advance(client)) return await this.#finish(migration, kind.type, pass, client);
    } catch (error) {
      const message = `${pass.progress}; ${messageOf(error)}`.slice(0, MESSAGE_CHARACTERS_MAX);
      if (error instanceof StatusError && FINAL_CODES.includes(error.code)) return report(finished('Failed', message));
      await report(running(message));
      throw error;
    }
    await report(running(pass.progress));
    return again(PAUSE_MS);
  }

  /** Each object is written by its own host, which may not have the new key in first place yet. */
  async #finish(migration: KubeObject, type: string, pass: MigrationPass, client: ResourceClient): Promise<Outcome> {
    const outdated = (await this.store.countOutdated?.(type)) ?? 0;
    if (outdated === 0) return this.#report(migration, finished('Succeeded', pass.progress), client);
    const cause = `${outdated} objects still have another key: all hosts need the same --encryption-config`;
    return this.#wait(migration, cause, client);
  }

  /** The migration then starts again, because the key may have changed. */
  async #wait(migration: KubeObject, cause: string, client: ResourceClient): Promise<Outcome> {
    this.#passes.delete(migration.metadata.uid);
    await this.#report(migration, running(cause.slice(0, MESSAGE_CHARACTERS_MAX)), client);
    return again(RELOAD_WAIT_MS);
  }

  async #passOf({ metadata: { uid, name } }: StorageVersionMigration, type: string): Promise<MigrationPass> {
    const known = this.#passes.get(uid);
    if (known?.isCurrent) return known;
    const { startPass } = await import('./migration-pass.js');
    const pass = await startPass(type, this.kinds, this.#context.views, this.toStorageVersion);
    if (this.#migrations.get(name)?.metadata.uid === uid) this.#passes.set(uid, pass);
    return pass;
  }

  async #report({ metadata }: KubeObject, reported: readonly Reported[], client: ResourceClient): Promise<Outcome> {
    const now = formatTime(this.#context.clock.now());
    await client.updateStatus(unfinishedView.type, metadata.name, metadata.uid, ({ status }) => ({
      ...status,
      conditions: reported.reduce<readonly Reported[]>((all, one) => setCondition(all, one, now), status?.conditions),
    }));
    return done;
  }
}
