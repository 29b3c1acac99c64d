/**
 * Generates the disk images that a power cut could leave at one moment of a recording: the extreme cases, and seeded
 * samples between them.
 */
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { type Moment, type RecordedDisk, type RecordedFile, SECTOR } from './recorded-disk.js';

export interface Image {
  /** A description for the report. */
  readonly how: string;
  /** Contents by path, relative to the data directory. */
  readonly files: ReadonlyMap<string, Buffer>;
}

const SECTORS_PER_PAGE = 4_096 / SECTOR;
const NEVER = -1;
const LOCK_BYTES = 8_272;

const pageOf = (sector: number): number => Math.floor(sector / SECTORS_PER_PAGE);

export function* imagesAt(disk: RecordedDisk, directory: string, random: SeededRandom): Iterable<Image> {
  const path = `${directory}/data.mdb`;
  const making = `${directory}/.making/data.mdb`;
  const file = disk.files.get(path);
  if (!file) {
    const unnamed = disk.files.get(making);
    for (const [how, content] of unnamed ? contents(unnamed, random) : [])
      yield { how: `unnamed, ${how}`, files: new Map([['.making/data.mdb', content]]) };
    return;
  }
  for (const [how, content] of contents(file, random))
    yield { how, files: new Map([['data.mdb', content], ...lockFile(random)]) };
  if (disk.mayBeNameless(path)) yield { how: 'nameless', files: new Map() };
}

/** LMDB's lock file is never synced, so it may have any content. */
function lockFile(random: SeededRandom): [string, Buffer][] {
  const kind = Math.floor(random.next() * 4);
  if (kind === 0) return [];
  if (kind === 1) return [['lock.mdb', Buffer.alloc(0)]];
  if (kind === 2) return [['lock.mdb', Buffer.alloc(LOCK_BYTES)]];
  return [['lock.mdb', Buffer.from(random.bytes(LOCK_BYTES))]];
}

function* contents(file: RecordedFile, random: SeededRandom): Iterable<[string, Buffer]> {
  const { sectors, moments } = file.undecided();
  yield ['nothing more', file.image(() => NEVER, NEVER)];
  const last = moments.at(-1);
  if (last === undefined) return;
  const pages = [...new Set(sectors.map(pageOf))];
  const pick = <T>(of: readonly T[]): T => of[Math.floor(random.next() * of.length)] as T;
  const moment = (): number => pick([NEVER, last, pick(moments)]);
  yield ['everything', file.image(() => last, last)];
  const until = pick(moments);
  yield [`everything until ${until}`, file.image(() => until, until)];
  // Pages 0 and 1 hold the roots, so they matter most.
  for (const page of new Set([0, 1, pick(pages)].filter((page) => pages.includes(page)))) {
    yield [`only page ${page}`, file.image((sector) => (pageOf(sector) === page ? last : NEVER), moment())];
    yield [`all but page ${page}`, file.image((sector) => (pageOf(sector) === page ? NEVER : last), moment())];
  }
  for (const bias of [0.2, 0.5, 0.8])
    yield [`pages, ${bias}`, file.image(byUnit(SECTORS_PER_PAGE, bias, moments, random), moment())];
  for (const bias of [0.3, 0.7]) yield [`sectors, ${bias}`, file.image(byUnit(1, bias, moments, random), moment())];
}

/** Picks a random state for each unit: unwritten, fully written, or in between. */
function byUnit(sectorsPerUnit: number, bias: number, moments: readonly number[], random: SeededRandom): Moment {
  const chosen = new Map<number, number>();
  const last = moments.at(-1) as number;
  return (sector) => {
    const unit = Math.floor(sector / sectorsPerUnit);
    let at = chosen.get(unit);
    if (at === undefined) {
      at =
        random.next() >= bias
          ? NEVER
          : random.next() < 0.6
            ? last
            : (moments[Math.floor(random.next() * moments.length)] as number);
      chosen.set(unit, at);
    }
    return at;
  };
}
