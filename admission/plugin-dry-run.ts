/**
 * Records what plugins would deny if they were enforced, without delaying the write. They run as a dry run, so no quota
 * is charged and webhooks have no side effects.
 */
import { StatusError } from '../schemas/errors.js';
import { accessReport as limits } from '../schemas/limits.js';
import { cloneJson } from '../schemas/meta/clone.js';
import type { AdmissionPlugin, AdmissionRequest } from '../runtime/writes/admission-plugin.js';
import type { DenialReport } from '../runtime/writes/denial-report.js';
import type { ResourceClient } from '../runtime/writes/resource-client.js';

export class PluginDryRun {
  #inFlight = 0;

  constructor(private readonly denials: DenialReport) {}

  /** Runs only webhooks and policies. Plugins that merely set defaults deny nothing. */
  change(plugin: AdmissionPlugin, request: AdmissionRequest, round: 1 | 2): void {
    if (!plugin.isExternal || round === 2) return;
    // A copy, because the real write keeps modifying the draft.
    const object = request.object && cloneJson(request.object);
    this.#rehearse(request, async (dry) => void (await plugin.change!({ ...dry, object }, round)));
  }

  check(plugin: AdmissionPlugin, request: AdmissionRequest): void {
    this.#rehearse(request, async (dry) => plugin.check!(dry));
  }

  reserve(plugin: AdmissionPlugin, request: AdmissionRequest, cluster: ResourceClient): void {
    this.#rehearse(request, async (dry) => void (await plugin.reserve!(dry, cluster).acquire()));
  }

  /** Skips the rehearsal if too many are running, so that a hanging webhook cannot pile them up. */
  #rehearse(request: AdmissionRequest, act: (dry: AdmissionRequest) => Promise<void>): void {
    if (request.dryRun || this.#inFlight >= limits.dryRunsMax) return;
    this.#inFlight++;
    act({ ...request, dryRun: true, warnings: [], options: { ...request.options } })
      .catch((error: unknown) => this.#record(request, error))
      .finally(() => this.#inFlight--);
  }

  #record({ originator, operation, definition, subresource, key }: AdmissionRequest, error: unknown): void {
    if (!(error instanceof StatusError)) return;
    const resource = subresource ? `${definition.plural}/${subresource}` : definition.plural;
    const where = definition.namespaced ? ` in ${key.slice(0, key.indexOf('/'))}` : '';
    const what = `${operation.toLowerCase()} ${resource}${where}`;
    this.denials.record({ who: originator.username, what, why: summarizeDenial(error.message) });
  }
}

/** Patterns for the part of a denial message that names the cause and is the same for every write. */
const REFUSERS = [
  /exceeded quota: [^,]+/,
  /failed quota: [^:]+: must specify [^:]+/,
  /violates PodSecurity "[^"]+"/,
  /(admission|failed calling) webhook "[^"]+"( does not support dry run)?/,
  /ValidatingAdmissionPolicy '[^']+'/,
];

export function summarizeDenial(message: string): string {
  for (const denier of REFUSERS) {
    const found = denier.exec(message);
    if (found) return found[0];
  }
  return message.replace(/^.*? is forbidden: /, '').slice(0, limits.reasonLengthMax);
}
