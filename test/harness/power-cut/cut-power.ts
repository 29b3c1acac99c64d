/** Simulates a power cut at many moments of a recording, and opens and checks each disk image that could result. */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { type Image, imagesAt } from './cut-images.js';
import type { DiskEvent } from './disk-event.js';
import { ImageChecker } from './image-checker.js';
import { RecordedDisk } from './recorded-disk.js';
import type { Recording } from './recording.js';

export interface CutOptions {
  readonly seed: number;
  /** The approximate number of images to open. */
  readonly imagesMax: number;
  /** A temporary directory that holds one image at a time. It is created and removed. */
  readonly folder: string;
  /** The fraction of cuts that come soon after a process starts. Defaults to half. */
  readonly atBegins?: number;
}

export interface CutReport {
  readonly cuts: number;
  readonly images: number;
  /** The number of images that contain only some of the unsynced writes. */
  readonly partial: number;
  readonly problems: readonly string[];
  /** A valid image from about the middle of the recording, to continue from. */
  readonly sample: Image | undefined;
}

/** The fraction of images that contain only some of the unsynced writes. About as many contain none or all of them. */
const PARTIAL_SHARE = 0.6;
/** The fraction of images taken when all writes were durable. They check that nothing acknowledged is missing. */
const DURABLE_SHARE = 0.15;
/** The approximate maximum of distinct partial images per cut. There are fewer if few writes were in flight. */
const PARTIAL_PER_CUT = 7;
const SECTORS_PER_PARTIAL = 4;
/** Right after a process starts, the last state of the previous process is still needed. */
const CHANGES_AT_BEGIN = 30;

export async function cutPower(recording: Recording, options: CutOptions): Promise<CutReport> {
  const { directory, events, told } = recording;
  const random = new SeededRandom(options.seed, 'cuts');
  const cuts = chooseCuts(recording, options, random);
  const disk = diskBefore(recording);
  const checker = new ImageChecker(options.folder, told);
  const report = {
    cuts: cuts.size,
    images: 0,
    partial: 0,
    problems: [] as string[],
    sample: undefined as Image | undefined,
  };
  let life = -1;
  try {
    for (const [at, event] of events.entries()) {
      if (event.kind === 'life') life++;
      disk.apply(at, event, events);
      if (!cuts.has(at)) continue;
      const seen = new Set<string>();
      for (const image of imagesAt(disk, directory, random)) {
        if (!isNew(image, seen)) continue;
        const problem = await checker.problem(image, at + 1, life);
        report.images++;
        const isPartial = image.how !== 'nothing more' && image.how !== 'everything';
        if (isPartial) report.partial++;
        if (problem) report.problems.push(`after event ${at} (${event.kind}, life ${life}), ${image.how}: ${problem}`);
        else if (isPartial && (!report.sample || at < events.length / 2)) report.sample = image;
      }
    }
    return report;
  } finally {
    checker.end();
  }
}

function diskBefore({ directory, base }: Recording): RecordedDisk {
  const disk = new RecordedDisk();
  if (base) disk.addFile(join(directory, 'data.mdb'), base);
  return disk;
}

function chooseCuts(
  recording: Recording,
  { imagesMax, atBegins = 0.5 }: CutOptions,
  random: SeededRandom,
): Set<number> {
  const { begins, others, durable } = momentsOf(recording);
  const cuts = new Set<number>();
  /** Returns the number of images still missing if there are too few moments. */
  const take = (from: WeighedMoment[], images: number): number => {
    let wanted = images;
    while (wanted > 0 && from.length > 0) {
      const [{ at, images: made }] = from.splice(Math.floor(random.next() * from.length), 1) as [WeighedMoment];
      cuts.add(at);
      wanted -= made;
    }
    return wanted;
  };
  const partial = imagesMax * PARTIAL_SHARE;
  take(others, partial * (1 - atBegins) + take(begins, partial * atBegins));
  take(durable, imagesMax * DURABLE_SHARE);
  return cuts;
}

interface WeighedMoment {
  readonly at: number;
  /** The approximate number of images from a cut here: the partial ones, or a single one if all writes are durable. */
  readonly images: number;
}

interface Moments {
  /**
   * Moments with unsynced writes, right after a disk change or an acknowledgement. `begins` are soon after a process
   * starts, and `others` are later.
   */
  readonly begins: WeighedMoment[];
  readonly others: WeighedMoment[];
  readonly durable: WeighedMoment[];
}

function momentsOf(recording: Recording): Moments {
  const moments: Moments = { begins: [], others: [], durable: [] };
  const disk = diskBefore(recording);
  let sinceBegin = 0;
  for (const [at, event] of recording.events.entries()) {
    disk.apply(at, event, recording.events);
    if (event.kind === 'life') sinceBegin = 0;
    if (event.kind !== 'told' && !changesDisk(event, recording.events)) continue;
    if (event.kind !== 'told') sinceBegin++;
    if (disk.isDurable()) moments.durable.push({ at, images: 1 });
    else {
      const images = Math.min(PARTIAL_PER_CUT, disk.undecidedSectors() / SECTORS_PER_PARTIAL);
      (sinceBegin <= CHANGES_AT_BEGIN ? moments.begins : moments.others).push({ at, images });
    }
  }
  return moments;
}

function changesDisk(event: DiskEvent, events: readonly DiskEvent[]): boolean {
  if (event.kind !== 'end') return event.kind !== 'sync';
  const ended = events[event.of];
  return ended?.kind === 'sync' || (ended?.kind === 'write' && ended.synced);
}

function isNew({ files }: Image, seen: Set<string>): boolean {
  const digest = createHash('sha1')
    .update(files.get('data.mdb') ?? files.get('.making/data.mdb') ?? '')
    .digest('hex');
  return !seen.has(digest) && Boolean(seen.add(digest));
}
