/**
 * Serves `report` and `parts/DIGEST/OFFSET` below `/rollout/MACHINE/`, on the join port and the public endpoint. Only
 * workers with an offer may download, each on one connection, which bounds the downloads of the whole fleet.
 */
import { createReadStream, existsSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import type { MachineRecord } from '../../schemas/fleet/machine-record.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { partFile, partsOf } from './package-manifest.js';
import { MESSAGE_LENGTH_MAX, REPORTED_STATES, type Rollout, type UpgradeReport } from './rollout.js';
import { manifestOf } from './rollout-records.js';
import { isActive, progressOf } from './rollout-rules.js';

const BODY_LENGTH_MAX = 4_096;

interface Dependencies {
  readonly directory: FleetDirectory;
  readonly rollout: () => Rollout | undefined;
  /** Resolves with whether the report was accepted, once it is stored. */
  readonly record: (machine: string, report: UpgradeReport) => Promise<boolean>;
}

export class RolloutEndpoint {
  readonly #downloads = new Map<string, ServerResponse>();

  constructor(private readonly deps: Dependencies) {}

  /** `machine` has been authenticated. */
  async serve({ name, address }: MachineRecord, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const rollout = this.deps.rollout();
    if (!rollout || (address === undefined && !isActive(progressOf(rollout, name))))
      return void response.writeHead(403).end();
    const route = request.url!.slice(`/rollout/${name}/`.length);
    if (route !== 'report') return this.#sendPart(rollout, name, route, response);
    let body = '';
    for await (const chunk of request.setEncoding('utf8')) {
      body += chunk;
      if (body.length > BODY_LENGTH_MAX) return void response.writeHead(413).end();
    }
    const report = parseReport(body);
    if (!report) return void response.writeHead(400).end();
    response.end(JSON.stringify(await this.deps.record(name, report)));
  }

  async #sendPart(rollout: Rollout, machine: string, route: string, response: ServerResponse): Promise<void> {
    const [, digest, offset] = /^parts\/(\w+)\/(\d{1,10})$/.exec(route) ?? [];
    const manifest = manifestOf(rollout);
    const part = partsOf(manifest).find(({ sha256 }) => sha256 === digest);
    const file = part && partFile(this.deps.directory.read().data, manifest.id, part);
    if (!file || !existsSync(file)) return void response.writeHead(404).end();
    this.#downloads.get(machine)?.destroy();
    this.#downloads.set(machine, response);
    // The worker resumes a download that breaks.
    await pipeline(createReadStream(file, { start: Number(offset) }), response).catch(() => {});
    if (this.#downloads.get(machine) === response) this.#downloads.delete(machine);
  }
}

/** The message is printed on administrators' terminals, so it is reduced to printable ASCII. */
function parseReport(body: string): UpgradeReport | undefined {
  try {
    const { offeredMs, state, message }: UpgradeReport = JSON.parse(body);
    if (!Number.isFinite(offeredMs) || !REPORTED_STATES.includes(state)) return undefined;
    return { offeredMs, state, message: message?.slice(0, MESSAGE_LENGTH_MAX).replaceAll(/[^ -~]/g, '?') };
  } catch {
    return undefined;
  }
}
