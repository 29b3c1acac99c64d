/**
 * Models the disk under a recording: what is certainly durable, and what is only in the page cache. Files are tracked
 * in sectors of 512 bytes. Each sector has its durable content and its later contents, oldest first. The page cache
 * writes a page as it is at that moment, so an image holds a sector in any one of these states, never a mixture. The
 * same applies to the file's size.
 */
import { dirname } from 'node:path';
import type { DiskEvent } from './disk-event.js';

export const SECTOR = 512;

interface Version {
  readonly at: number;
  readonly bytes: Buffer;
}

/** Chooses a sector's state at the power cut: the newest one that is not later than the returned event. */
export type Moment = (sector: number) => number;

/** Whether the operation that started at that event had completed when the sync started. */
type Covers = (at: number) => boolean;

export class RecordedFile {
  #durable = Buffer.alloc(0);
  #durableSize = 0;
  #size = 0;
  readonly #later = new Map<number, Version[]>();
  #laterSizes: { readonly at: number; readonly size: number }[] = [];

  /** `content` is durable. */
  constructor(content: Buffer = Buffer.alloc(0)) {
    this.#grow(content.length);
    content.copy(this.#durable);
    this.#durableSize = this.#size = content.length;
  }

  write(at: number, offset: number, bytes: Buffer): void {
    if (bytes.length === 0) return;
    const end = offset + bytes.length;
    for (let sector = Math.floor(offset / SECTOR); sector * SECTOR < end; sector++) {
      const start = sector * SECTOR;
      const content = Buffer.from(this.#newest(sector));
      bytes.copy(
        content,
        Math.max(0, offset - start),
        Math.max(0, start - offset),
        Math.min(bytes.length, start + SECTOR - offset),
      );
      this.#versions(sector).push({ at, bytes: content });
    }
    if (end > this.#size) this.resize(at, end);
  }

  resize(at: number, size: number): void {
    if (size < this.#size) throw new Error('a file that shrinks is not modelled');
    this.#size = size;
    this.#laterSizes.push({ at, size });
  }

  #newest(sector: number): Buffer {
    return this.#later.get(sector)?.at(-1)?.bytes ?? this.#durableSector(sector);
  }

  #durableSector(sector: number): Buffer {
    this.#grow((sector + 1) * SECTOR);
    return this.#durable.subarray(sector * SECTOR, (sector + 1) * SECTOR);
  }

  #versions(sector: number): Version[] {
    let versions = this.#later.get(sector);
    if (!versions) this.#later.set(sector, (versions = []));
    return versions;
  }

  #grow(bytes: number): void {
    if (bytes <= this.#durable.length) return;
    const grown = Buffer.alloc(Math.max(bytes, 2 * this.#durable.length));
    this.#durable.copy(grown);
    this.#durable = grown;
  }

  /** Makes the covered writes and size changes durable. */
  sync(covers: Covers): void {
    for (const sector of this.#later.keys()) this.#syncSector(sector, covers);
    const size = this.#laterSizes.findLast(({ at }) => covers(at));
    if (!size) return;
    this.#durableSize = size.size;
    this.#laterSizes = this.#laterSizes.filter(({ at }) => at > size.at);
  }

  /** Makes only this range durable, which is all that an O_DSYNC write guarantees. */
  syncRange(covers: Covers, offset: number, length: number): void {
    for (let sector = Math.floor(offset / SECTOR); sector * SECTOR < offset + length; sector++)
      this.#syncSector(sector, covers);
    const size = this.#laterSizes.findLast((later) => later.size <= offset + length && covers(later.at));
    if (size) this.#durableSize = Math.max(this.#durableSize, size.size);
  }

  #syncSector(sector: number, covers: Covers): void {
    const versions = this.#later.get(sector);
    const newest = versions?.findLastIndex(({ at }) => covers(at)) ?? -1;
    if (!versions || newest < 0) return;
    (versions[newest] as Version).bytes.copy(this.#durableSector(sector));
    if (newest === versions.length - 1) this.#later.delete(sector);
    else versions.splice(0, newest + 1);
  }

  isDurable(): boolean {
    return this.#later.size === 0 && this.#laterSizes.length === 0;
  }

  get undecidedSectors(): number {
    return this.#later.size;
  }

  /** Returns the sectors that may be in several states, and the events that produced those states. */
  undecided(): { readonly sectors: readonly number[]; readonly moments: readonly number[] } {
    const moments = new Set<number>();
    for (const versions of this.#later.values()) for (const { at } of versions) moments.add(at);
    for (const { at } of this.#laterSizes) moments.add(at);
    return { sectors: [...this.#later.keys()], moments: [...moments].sort((a, b) => a - b) };
  }

  image(moment: Moment, sizeMoment: number): Buffer {
    const size = this.#laterSizes.findLast(({ at }) => at <= sizeMoment)?.size ?? this.#durableSize;
    const image = Buffer.alloc(Math.ceil(Math.max(size, this.#durableSize) / SECTOR) * SECTOR);
    this.#durable.copy(image, 0, 0, Math.min(this.#durable.length, image.length));
    for (const [sector, versions] of this.#later) {
      const chosen = moment(sector);
      versions.findLast(({ at }) => at <= chosen)?.bytes.copy(image, sector * SECTOR);
    }
    return image.subarray(0, Math.max(size, this.#durableSize));
  }
}

/** A directory entry created by mkdir or rename. It is durable once its parent directory is synced. */
interface NewName {
  readonly path: string;
  readonly at: number;
}

export class RecordedDisk {
  readonly files = new Map<string, RecordedFile>();
  #newNames: NewName[] = [];
  #unended = new Set<number>();
  readonly #syncs = new Map<number, Covers>();

  /** Adds a file that was durable before the recording. */
  addFile(path: string, content: Buffer): void {
    this.files.set(path, new RecordedFile(content));
  }

  apply(at: number, event: DiskEvent, events: readonly DiskEvent[]): void {
    switch (event.kind) {
      case 'write':
        this.#unended.add(at);
        this.#file(event.path).write(at, event.offset, event.bytes);
        break;
      case 'truncate':
        this.#unended.add(at);
        this.#file(event.path).resize(at, event.size);
        break;
      case 'sync':
        this.#unended.add(at);
        this.#syncs.set(at, this.#coversUntil(at));
        break;
      case 'rename': {
        this.#unended.add(at);
        const file = this.files.get(event.path);
        if (file) this.files.set(event.to, file);
        this.files.delete(event.path);
        this.#newNames.push({ path: event.to, at });
        break;
      }
      case 'mkdir':
        this.#newNames.push({ path: event.path, at });
        break;
      case 'end':
        this.#end(event.of, events[event.of] as DiskEvent);
        break;
      case 'life':
        this.#unended = new Set();
        this.#syncs.clear();
    }
  }

  #coversUntil(end: number): Covers {
    const unended = new Set(this.#unended);
    return (at) => at < end && !unended.has(at);
  }

  #end(of: number, event: DiskEvent): void {
    this.#unended.delete(of);
    if (event.kind === 'sync') {
      const covers = this.#syncs.get(of) as Covers;
      this.#syncs.delete(of);
      this.files.get(event.path)?.sync(covers);
      this.#newNames = this.#newNames.filter(({ path, at }) => dirname(path) !== event.path || !covers(at));
    } else if (event.kind === 'write' && event.synced) {
      // Later writes to the range may also have reached the disk before this one completed, but that is not guaranteed.
      this.files.get(event.path)?.syncRange((at) => at <= of, event.offset, event.bytes.length);
    }
  }

  #file(path: string): RecordedFile {
    let file = this.files.get(path);
    if (!file) this.files.set(path, (file = new RecordedFile()));
    return file;
  }

  /** Whether all writes and directory entries are durable. */
  isDurable(): boolean {
    return this.#newNames.length === 0 && [...this.files.values()].every((file) => file.isDurable());
  }

  /** Counts the sectors that may be in several states. */
  undecidedSectors(): number {
    let sectors = 0;
    for (const file of this.files.values()) sectors += file.undecidedSectors;
    return sectors;
  }

  /** Whether the file's directory entry, or that of a parent, may be lost even though its content is durable. */
  mayBeNameless(path: string): boolean {
    return this.#newNames.some((name) => path === name.path || path.startsWith(`${name.path}/`));
  }
}
