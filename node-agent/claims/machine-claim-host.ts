/** The ClaimHost of a real machine. Its records are a file in the data directory, which exists while a claim does. */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomic } from '../../runtime/process/atomic-file.js';
import { readCheckpoint, type ReportDamage, serializeCheckpoint } from '../offline/checkpoint-file.js';
import type { ClaimDriver, ClaimHost, ClaimRecords } from './claim-host.js';

interface MachineClaimOptions {
  readonly dataDirectory: string;
  readonly bootId: string;
  readonly reportDamage: ReportDamage;
  /** Returns undefined for a driver that is not registered. Absent on a node that cannot have plugins. */
  readonly findDriver: ((name: string) => ClaimDriver | undefined) | undefined;
  readonly healthOf?: ClaimHost['healthOf'];
}

export class MachineClaimHost implements ClaimHost {
  readonly bootId: string;
  readonly hasRecords: boolean;
  readonly healthOf: ClaimHost['healthOf'];
  readonly #file: string;
  #saving = Promise.resolve();

  constructor(private readonly options: MachineClaimOptions) {
    this.bootId = options.bootId;
    this.healthOf = options.healthOf;
    this.#file = join(options.dataDirectory, 'resource-claims.json');
    this.hasRecords = existsSync(this.#file);
  }

  async load(): Promise<ClaimRecords | undefined> {
    const found = await readCheckpoint<ClaimRecords>(this.#file, this.options.reportDamage);
    return typeof found === 'string' ? undefined : found.checkpoint;
  }

  save(records: ClaimRecords): Promise<void> {
    const write = () =>
      records.pods.length === 0
        ? rm(this.#file, { force: true })
        : writeFileAtomic(this.#file, serializeCheckpoint(records).text, 0o600);
    return (this.#saving = this.#saving.then(write, write));
  }

  driver(name: string): ClaimDriver {
    const { findDriver } = this.options;
    if (!findDriver) throw new Error('DRA drivers need an agent that runs as root and not in a container');
    const driver = findDriver(name);
    if (!driver) throw new Error(`DRA driver ${name} is not registered`);
    return driver;
  }
}
