/** The story of a run: what the user, the extension and the faults did, in words. */
import { type KubeObject, keyOf } from '../../../schemas/meta/object.js';
import type { Manifest } from '../../../sdk/definitions/kind.js';
import type { World } from '../../world/world.js';

export interface StoryLine {
  /** The time since the first step. In a simulation, it lacks the time that was skipped. */
  readonly atMs: number;
  readonly actor: string;
  readonly text: string;
  /** Printed only if a single seed was requested. */
  readonly isDetail: boolean;
}

/** These bound the memory of an extension that loops. Logs stop earlier, so that they leave room for the steps. */
const LINES_MAX = { all: 10_000, withDetails: 5_000 };
const CHARACTERS_MAX = 300;

export class Story {
  readonly lines: StoryLine[] = [];
  #beganMs: number | undefined;

  constructor(
    private readonly world: Pick<World, 'elapsedMs' | 'failure'>,
    private readonly onLine: (line: StoryLine) => void,
  ) {}

  begin(): void {
    this.#beganMs = this.world.elapsedMs;
  }

  add(actor: string, text: string, isDetail = false): void {
    if (this.world.failure || this.lines.length >= (isDetail ? LINES_MAX.withDetails : LINES_MAX.all)) return;
    const atMs = this.world.elapsedMs - (this.#beganMs ?? this.world.elapsedMs);
    const line = { atMs, actor, text: abbreviate(text, CHARACTERS_MAX), isDetail };
    this.lines.push(line);
    this.onLine(line);
  }
}

export const abbreviate = (text: string, charactersMax: number): string =>
  text.length > charactersMax ? `${text.slice(0, charactersMax - 1)}…` : text;

/** Returns `ConfigMap default/settings`. */
export const nameOf = ({ kind, metadata }: Manifest | KubeObject): string =>
  `${kind} ${keyOf(metadata.namespace, metadata.name ?? `${metadata.generateName}…`)}`;

const BOOKKEEPING = new Set(['metadata.resourceVersion', 'metadata.generation', 'metadata.managedFields']);
const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns the paths of the fields that differ. A list counts as one field. */
export function changedFields(before: unknown, after: unknown, path = ''): string[] {
  if (BOOKKEEPING.has(path)) return [];
  const [old, current] = [before ?? {}, after ?? {}];
  if (!isRecord(old) || !isRecord(current)) return JSON.stringify(before) === JSON.stringify(after) ? [] : [path];
  const names = new Set([...Object.keys(old), ...Object.keys(current)]);
  return [...names].flatMap((name) => changedFields(old[name], current[name], path ? `${path}.${name}` : name));
}
