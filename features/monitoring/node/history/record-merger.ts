/** Merges records of the same pod, and their points into intervals. */
import { history, mergePoints, type UsagePoint, type UsageRecord } from '../../../../schemas/messages/history.js';

export class RecordMerger {
  readonly #records = new Map<string, UsageRecord>();
  #size = 0;
  /** Whether anything was dropped because of `sizeMax`. */
  isTruncated = false;

  constructor(
    private readonly stepSeconds: number,
    private readonly sizeMax = Number.POSITIVE_INFINITY,
  ) {}

  get records(): UsageRecord[] {
    return [...this.#records.values()];
  }

  has(uid: string): boolean {
    return this.#records.has(uid);
  }

  /** Records must be added oldest first. The latest labels win. */
  add(record: UsageRecord): void {
    if (this.#size >= this.sizeMax) {
      this.isTruncated = true;
      return;
    }
    const known = this.#records.get(record.uid);
    const { points = [], containers = [], restarts = [] } = known ?? {};
    const namespaceUid = record.namespaceUid ?? known?.namespaceUid;
    this.#records.set(record.uid, { ...record, namespaceUid, points, containers, restarts });
    this.#size += (known ? 0 : history.pointsPerRecord) + record.restarts.length;
    this.#append(points, record.points);
    restarts.push(...record.restarts);
    for (const { name, points: more } of record.containers) {
      if (!containers.some((container) => container.name === name)) containers.push({ name, points: [] });
      this.#append(containers.find((container) => container.name === name)!.points, more);
    }
  }

  #append(points: UsagePoint[], more: readonly UsagePoint[]): void {
    const intervalOf = ([endSeconds]: UsagePoint) => Math.ceil(endSeconds / this.stepSeconds);
    for (const point of more) {
      const last = points.at(-1);
      if (last && intervalOf(last) === intervalOf(point)) points[points.length - 1] = mergePoints(last, point);
      else {
        points.push(point);
        this.#size++;
      }
    }
  }
}
