/** Carries a process's incidents over its restarts, until they are in the store. */
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { type Incident, mergeIncidents } from '../../runtime/containment/incidents.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';

export const incidentsDirectory = 'incidents';
/** Replaces the file on a full disk. A process that restarts itself keeps its environment. */
const VARIABLE = 'TROUPE_INCIDENTS';
const IN_VARIABLE_MAX = 20;

export class IncidentFile {
  readonly #file: string;
  #earlier: readonly Incident[];

  constructor(dataDirectory: string, name: string) {
    this.#file = path.join(dataDirectory, incidentsDirectory, `${name}.json`);
    this.#earlier = mergeIncidents(
      parse(() => readFileSync(this.#file, 'utf8')),
      parse(() => process.env[VARIABLE] ?? '[]'),
    );
  }

  /** The incidents of earlier runs. */
  get earlier(): readonly Incident[] {
    return this.#earlier;
  }

  forgetEarlier(): void {
    if (this.#earlier.length === 0) return;
    this.#earlier = [];
    this.setCurrent(undefined);
  }

  /** Sets or withdraws the incident that ends this run. Never throws. */
  setCurrent(incident: Incident | undefined): void {
    const all = this.#earlier.concat(incident ?? []);
    delete process.env[VARIABLE];
    try {
      if (all.length === 0) return rmSync(this.#file, { force: true });
      mkdirSync(path.dirname(this.#file), { recursive: true });
      writeFileAtomicSync(this.#file, JSON.stringify(all), 0o600);
    } catch {
      process.env[VARIABLE] = JSON.stringify(all.slice(-IN_VARIABLE_MAX));
    }
  }
}

/** A missing or damaged file must not prevent the start. */
function parse(read: () => string): Incident[] {
  try {
    return (JSON.parse(read()) as Incident[]).filter(({ atMs, objects }) => atMs > 0 && Array.isArray(objects));
  } catch {
    return [];
  }
}
