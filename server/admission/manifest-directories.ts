/** Loads the admission plugins' `staticManifestsDir` directories, and reloads them when their files change. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type { StaticManifests } from '../../admission/admission-objects.js';
import { MANIFEST_KINDS, type ManifestFile, parseManifests } from '../../admission/configuration/static-manifests.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import { kindOfObject } from '../../schemas/kind-registry.js';
import type { KubeObject } from '../../schemas/meta/object.js';

const POLL_EVERY_MS = 10_000;

/** Hidden files are left out: editors and Finder create them. */
function readFiles(directory: string): readonly ManifestFile[] {
  return readdirSync(directory)
    .filter((name) => /^[^.].*\.(ya?ml|json)$/i.test(name))
    .sort()
    .map((name) => path.join(directory, name))
    .filter((name) => statSync(name).isFile())
    .map((name) => ({ name, bytes: readFileSync(name) }));
}

export class ManifestDirectories implements StaticManifests {
  readonly #listeners: (() => void)[] = [];
  /** By plugin: the files that were last parsed, as one text. */
  readonly #contents = new Map<string, string>();
  readonly #objects = new Map<string, readonly KubeObject[]>();
  #byType = new Map<string, readonly KubeObject[]>();

  /** `directories` is keyed by plugin. Throws if one is unreadable or has an invalid file. */
  constructor(private readonly directories: ReadonlyMap<string, string>) {
    for (const plugin of directories.keys()) this.#load(plugin);
  }

  of(type: string): readonly KubeObject[] | undefined {
    return this.#byType.get(type);
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** A directory that has become invalid is logged once, and its last valid content stays in force. */
  follow(clock: Clock, logger: Logger, lastErrors = new Map<string, string>()): void {
    clock.after(POLL_EVERY_MS, () => {
      for (const plugin of this.directories.keys()) {
        try {
          if (this.#load(plugin)) logger.info({ plugin }, 'reloaded the admission manifests');
          lastErrors.delete(plugin);
        } catch (thrown) {
          const error = (thrown as Error).message;
          if (lastErrors.get(plugin) !== error)
            logger.error({ plugin, error }, 'failed to reload the admission manifests; keeping the previous ones');
          lastErrors.set(plugin, error);
        }
      }
      this.follow(clock, logger, lastErrors);
    });
  }

  /** Returns whether the files have changed. */
  #load(plugin: string): boolean {
    const files = readFiles(this.directories.get(plugin)!);
    const content = files.map(({ bytes }) => Buffer.from(bytes).toString('latin1')).join('\0');
    if (content === this.#contents.get(plugin)) return false;
    this.#objects.set(plugin, parseManifests(files, MANIFEST_KINDS[plugin]!));
    this.#contents.set(plugin, content);
    this.#byType = Map.groupBy([...this.#objects.values()].flat(), (object) => kindOfObject(object)!.type);
    for (const listener of this.#listeners) listener();
    return true;
  }
}
