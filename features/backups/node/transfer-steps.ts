/**
 * The rules of `TransferJobs`. All state is on the disk, and a step that was interrupted after any change can be
 * repeated. The steps of one volume must not run concurrently.
 */
import { createHash } from 'node:crypto';
import { describeHold, HOLD } from '../../../node-agent/volumes/directory-names.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { DeletionReason } from '../../../schemas/kinds/storage/deletion-reasons.js';
import type { JobRequest, JobResult, TransferStep } from '../../../schemas/messages/backup-jobs.js';
import type { DeletedClaim } from '../../../schemas/messages/deleted-volumes.js';
import type { VolumeDirectory } from '../../../schemas/messages/node-link.js';

/** Names are relative to the directory of the volumes. Each change is durable, and all but `remove` are atomic. */
export interface TransferDisk {
  pathOf(name: string): string;
  /** The name that the volume's directory has, or would have. */
  nameOf(volume: VolumeDirectory): string;
  exists(name: string): boolean;
  /** Undefined if the file is missing. */
  read(name: string): string | undefined;
  write(name: string, text: string): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  /** Deletes a file or a directory, if it exists. */
  remove(name: string): Promise<void>;
  trash(name: string, claim: DeletedClaim): Promise<void>;
  /** The UIDs of the pods that can write to the volume, or that began to mount it before its hold was written. */
  usersOf(volume: string): Promise<readonly string[]>;
  /** Makes the pods that wait for the volume try again. */
  wake(volume: VolumeDirectory): void;
}

/** Fills the named directory durably, and returns the name of the future volume: that directory, or one inside it. */
export type Download = (name: string) => Promise<string>;

interface TransferRecord {
  readonly step: TransferStep;
  readonly startedMs: number;
  /** Absent while the directory is incomplete. An empty volume has no snapshot. */
  readonly fetched?: { readonly name: string; readonly snapshotId: string | undefined };
  /** The commit point of `install`: the name that the fetched directory has, or is about to get. */
  readonly installedAs?: string;
  /** What had that name is a copy that the control plane does not know, and stays out of the trash. */
  readonly keepsReplaced?: boolean | undefined;
}

const [RECORD, FETCHED, REPLACED, ENDED] = ['.transfer-', '.fetched-', '.replaced-', '.ended-transfers'];
/** A request is late by seconds, not by this many transfers. */
const ENDED_MAX = 1_000;
/** A download of this age belongs to a transfer that the control plane has forgotten. */
const ABANDONED_MS = 7 * 24 * 3_600_000;

export class TransferSteps {
  /** All volumes share the list of ended transfers. */
  #ending: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly disk: TransferDisk,
    private readonly clock: Pick<Clock, 'now'>,
  ) {}

  /** Completes an interrupted install, or discards an abandoned download. Call it for each entry before any step. */
  async recover(name: string): Promise<void> {
    const text = /^\.transfer-\w+$/.test(name) && this.disk.read(name);
    if (!text) return;
    const { step, startedMs }: TransferRecord = JSON.parse(text);
    await this.#completeInstall(step);
    if (!this.#holds(step) && this.clock.now() - startedMs > ABANDONED_MS) await this.#discard(step);
  }

  async fetch({ snapshot, ...step }: JobRequest<'fetch'>, download: Download): Promise<null> {
    this.#assertNotEnded(step);
    const earlier = this.#recordOf(step);
    if (earlier?.installedAs || this.#isFetched(earlier, snapshot?.id)) return null;
    const record = { step, startedMs: this.clock.now() };
    await this.#save(record);
    const name = await download(FETCHED + keyOf(step));
    await this.#save({ ...record, fetched: { name, snapshotId: snapshot?.id } });
    return null;
  }

  async hold(step: TransferStep): Promise<JobResult<'hold'>> {
    this.#assertNotEnded(step);
    const file = HOLD + step.volume;
    if (this.disk.exists(file) && !this.#holds(step)) throw new Error(describeHold(this.disk.pathOf(file)));
    if (!this.#holds(step)) await this.disk.write(file, step.transfer);
    const pods = await this.disk.usersOf(step.volume);
    return { isIdle: pods.length === 0, pods };
  }

  async install({ snapshotId, isArriving, ...step }: JobRequest<'install'>): Promise<JobResult<'install'>> {
    this.#assertNotEnded(step);
    const record = this.#recordOf(step);
    if (!record?.installedAs) {
      const refusal = (cause: string) => new Error(`cannot install the new copy of ${step.claim}: ${cause}`);
      if (!this.#holds(step)) throw refusal('the volume is not held');
      if ((await this.disk.usersOf(step.volume)).length > 0) throw refusal('a pod still uses the volume');
      if (!this.#isFetched(record, snapshotId)) throw refusal('its download is incomplete');
      await this.#save({ ...record!, installedAs: this.disk.nameOf(step), keepsReplaced: isArriving });
    }
    await this.#completeInstall(step);
    return { path: this.disk.pathOf(this.disk.nameOf(step)) };
  }

  async end({ hasMoved, ...step }: JobRequest<'end'>): Promise<null> {
    const { disk } = this;
    await this.#completeInstall(step);
    await this.#markEnded(step).catch(async () => {
      await this.#discard(step); // The download may have filled the disk.
      await this.#markEnded(step);
    });
    if (this.#holds(step)) {
      if (hasMoved) await this.#trash(disk.nameOf(step), step, 'Moved');
      await disk.remove(HOLD + step.volume);
    }
    disk.wake(step);
    await this.#discard(step);
    return null;
  }

  /** The old data enters the trash last, because disk pressure empties the trash. */
  async #completeInstall(step: TransferStep): Promise<void> {
    const { disk } = this;
    const { fetched, installedAs, keepsReplaced } = this.#recordOf(step) ?? {};
    if (!fetched || !installedAs) return;
    const replaced = keepsReplaced ? disk.nameOf({ ...step, volume: spareNameOf(step) }) : REPLACED + keyOf(step);
    if (disk.exists(fetched.name)) {
      if (disk.exists(installedAs)) {
        if (!this.#holds(step)) return; // An administrator has given the old data back to the pods.
        await disk.rename(installedAs, replaced);
      }
      await disk.rename(fetched.name, installedAs);
    }
    if (!keepsReplaced) await this.#trash(replaced, step, 'Restored');
  }

  /** The PersistentVolume lives on, and may enter the trash under its own name. */
  async #trash(name: string, step: TransferStep, reason: DeletionReason): Promise<void> {
    const { transfer: _, ...claim } = step;
    if (this.disk.exists(name)) await this.disk.trash(name, { ...claim, reason, volume: spareNameOf(step) });
  }

  /** The record goes first, so that a partly removed directory is never installed. */
  async #discard(step: TransferStep): Promise<void> {
    for (const prefix of [RECORD, FETCHED]) await this.disk.remove(prefix + keyOf(step));
  }

  #markEnded(step: TransferStep): Promise<void> {
    const written = this.#ending.then(() =>
      this.disk.write(ENDED, [...new Set([...this.#ended(), keyOf(step)])].slice(-ENDED_MAX).join('\n')),
    );
    this.#ending = written.catch(() => {});
    return written;
  }

  #assertNotEnded(step: TransferStep): void {
    if (this.#ended().includes(keyOf(step))) throw new Error(`the transfer of ${step.claim} has already ended`);
  }

  #isFetched(record: TransferRecord | undefined, snapshotId: string | undefined): boolean {
    return !!record?.fetched && record.fetched.snapshotId === snapshotId && this.disk.exists(record.fetched.name);
  }

  #recordOf(step: TransferStep): TransferRecord | undefined {
    const text = this.disk.read(RECORD + keyOf(step));
    return text === undefined ? undefined : JSON.parse(text);
  }

  readonly #save = (record: TransferRecord): Promise<void> =>
    this.disk.write(RECORD + keyOf(record.step), JSON.stringify(record));
  readonly #holds = ({ volume, transfer }: TransferStep): boolean => this.disk.read(HOLD + volume) === transfer;
  readonly #ended = (): string[] => this.disk.read(ENDED)?.split('\n') ?? [];
}

const keyOf = ({ transfer, volume }: TransferStep): string =>
  createHash('sha256').update(`${transfer}/${volume}`).digest('hex').slice(0, 32);
const spareNameOf = (step: TransferStep): string => `pvc-${keyOf(step)}`;
