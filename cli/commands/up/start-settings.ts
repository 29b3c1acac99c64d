/** Adds the cluster's settings to the flags of one start of `troupe up`, and records them for the next. */
import { toStartRecord } from '../../../migrations/readers/cli/flags/up/start-record.js';
import type { SettingFlags } from '../../../schemas/fleet/settings.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { commandLine, dataFlag } from '../../../server/process/command-line.js';
import { readLastStart, saveLastStart } from '../../../server/process/last-start.js';
import { hasLifetime } from '../../flags/up/flag-lifetimes.js';
import { createUpParser, describeFlags, parseFlagValues, pickFlags, toArguments } from '../../flags/up/flag-values.js';
import {
  configFileToKeep,
  NO_START,
  planStart,
  type StartPlan,
  type StartRecord,
  type StartRequest,
} from '../../flags/up/kept-settings.js';
import { assertAuthorizersAreKept, findImpliedGuards } from '../../flags/up/kept-guards.js';
import { readMachineSettings } from '../../flags/up/machine-settings.js';
import type { UpOptions } from '../../flags/up/up-options.js';
import type { UpRequest } from './up.js';

type FileKeys = Pick<StartRequest, 'configured' | 'inKeptFile'>;

/** Only a cluster with a configuration file loads the YAML parser. */
async function readConfigFile({ config }: UpRequest, last: StartRecord, dataDirectory: string): Promise<FileKeys> {
  if (config !== undefined)
    return { configured: (await import('../../config-file.js')).configuredFlags(createUpParser(), config) };
  if (!last.config) return { configured: [] };
  const { readKeptConfigFile } = await import('../../flags/up/kept-config-file.js');
  return { configured: [], inKeptFile: readKeptConfigFile(last.config, dataDirectory) };
}

export class StartSettings {
  readonly #last: StartRecord;
  /** What the cluster had before this start. */
  readonly #before: SettingFlags;
  readonly #given: SettingFlags;
  readonly #typed: SettingFlags;
  #plan: StartPlan;

  /**
   * Throws a one-line Error if the record of the last start is damaged, its configuration file is gone, or a flag
   * would remove a guard.
   */
  static async load(options: UpRequest, dataDirectory: string): Promise<StartSettings> {
    const recorded = readLastStart(dataDirectory);
    const last = recorded ? toStartRecord(recorded) : NO_START;
    const start = new StartSettings(options, dataDirectory, last, await readConfigFile(options, last, dataDirectory));
    assertAuthorizersAreKept(start.#plan.added, start.#given, dataDirectory);
    await start.#keepImpliedGuards();
    return start;
  }

  private constructor(
    private readonly givenOptions: UpRequest,
    private readonly dataDirectory: string,
    last: StartRecord,
    file: FileKeys,
  ) {
    this.#last = last;
    this.#before = { ...last.settings, ...readMachineSettings(dataDirectory), ...last.pending };
    this.#given = parseFlagValues(givenOptions.args, process.cwd());
    this.#typed = parseFlagValues(givenOptions.typedArgs, process.cwd());
    this.#plan = planStart(last, { given: this.#given, typed: this.#typed, ...file });
  }

  async #keepImpliedGuards(): Promise<void> {
    // Release 0.3.0 recorded only the file. If the last start had the setting, the user may have unset it since.
    const earlier = '--no-anonymous-auth' in this.#last.flags ? {} : this.#last.flags;
    const guards = await findImpliedGuards({ ...earlier, ...this.#given });
    this.#plan = { added: { ...this.#plan.added, ...guards }, settings: { ...this.#plan.settings, ...guards } };
  }

  /** The options as if the kept flags had been given too. */
  get options(): UpOptions {
    const up = createUpParser();
    up.parseOptions(toArguments(this.#plan.added));
    const added = Object.entries(up.opts()).filter(([name]) => up.getOptionValueSource(name) === 'cli');
    return { ...this.givenOptions, ...Object.fromEntries(added) };
  }

  /** The flags in effect, once the machine is persisted. */
  get flags(): SettingFlags {
    return { ...readMachineSettings(this.dataDirectory), ...this.#plan.added, ...this.#given };
  }

  /** Call this once the cluster is running, so that a failed start changes no setting. */
  save(): void {
    const { added, settings } = this.#plan;
    const args = [...this.givenOptions.args, ...toArguments(added)];
    const cwd = process.cwd();
    const config = '--config' in this.#typed ? configFileToKeep(this.#typed, cwd) : this.#last.config;
    saveLastStart(this.dataDirectory, { cwd, args, typed: this.#typed, settings, config });
  }

  /** Names the settings that were kept, and the flags of the last start that no longer apply. */
  describe(): string[] {
    const { flags } = this;
    const kept = pickFlags(
      this.#before,
      (flag) => !(flag in this.#given) && deepEqual(this.#before[flag], flags[flag]),
    );
    const { config } = this.#last;
    const keptFile: SettingFlags = config && !('--config' in this.#given) ? { '--config': [config.file] } : {};
    const dropped = pickFlags(this.#last.flags, (flag) => hasLifetime(flag, 'revocable') && !(flag in flags));
    return [
      ['Kept settings', describeFlags({ ...kept, ...keptFile })],
      ['No longer in effect, because only the last start had them', describeFlags(dropped)],
    ].flatMap(([title, text]) => (text ? `${title}: ${text}` : []));
  }

  /** If the error of a failed start mentions a flag or value that the user did not give, adds where it came from. */
  explain(error: Error): Error {
    const words = new Set(error.message.split(/[\s,;"']/).map((word) => word.replace(/[.:]$/, '')));
    const [cause] = Object.entries(this.#before).find(
      ([flag, values]) =>
        !(flag in this.#given) &&
        (flag in this.#plan.added || flag === '--api') &&
        [flag, ...values.filter((value) => /[/:]/.test(value))].some((word) => words.has(word)),
    ) ?? [undefined];
    if (cause === undefined) return error;
    const unset = commandLine('settings', ['unset', cause.slice(2), ...dataFlag(this.dataDirectory)]);
    return new Error(`${error.message} (${cause} is a kept setting, which \`${unset}\` removes)`, { cause: error });
  }
}
