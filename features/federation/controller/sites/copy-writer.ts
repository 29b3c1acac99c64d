/** Creates, updates and repairs the copies of one object, and remembers which writes the API has rejected. */
import type { Clock } from '../../../../runtime/process/clock.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { backOffMs } from '../../../../schemas/back-off.js';
import { StatusError } from '../../../../schemas/errors.js';
import { withRetainedClaims } from '../../../../schemas/federation/claim-retention.js';
import { CLAIM_TYPE } from '../../../../schemas/federation/site-copies.js';
import { claimsOf } from '../../../../schemas/kinds/pod/pod-claims.js';
import { controllerRef, type Job, type KubeObject, type Pod } from '../../../../schemas/meta/object.js';
import { isAlreadyExists, isNamespaceTerminating, unlessGone } from '../../../../actors/controllers/write-errors.js';
import { type Rendered, RETAINING } from '../objects/renderer.js';
import type { Source } from '../objects/sources.js';
import {
  APPROVED_ANNOTATION,
  type Copy,
  copyOf,
  fingerprintOf,
  REVISION_ANNOTATION,
  SCALED_FROM_ANNOTATION,
  SELECTOR_ANNOTATION,
} from './copy-view.js';
import { findCopyError, type NameInSite, podSpecOf, siteCopyOf, updatedCopyOf } from './site-copy.js';

const RETRY_FIRST_MS = 500;
const RETRY_MAX_MS = 60_000;
const REJECTIONS = [400, 403, 413, 422];
/** Begins the inputs of a dry run. */
const DRY_RUN = 'dry run';

/** What one site should have. */
export interface CopyTarget {
  readonly site: string;
  /** Without it, an existing copy keeps its version and only scales. */
  readonly rendered: Rendered | undefined;
  readonly replicas?: number | undefined;
  readonly scaledFrom?: number | undefined;
  readonly approvedRevision?: string | undefined;
  readonly selector?: string;
  readonly nameInSite: NameInSite;
  /** The copy must not change, so a dry run only finds out whether the API would reject the version. */
  readonly isDryRun?: boolean;
}

type CopyWrite = (client: ResourceClient) => Promise<void>;

interface Attempt {
  readonly inputs: string;
  readonly revision: string;
  /** That of the stored copy, which has the defaults and the changes of admission. */
  readonly fingerprint?: string;
  readonly rejection?: { readonly message: string; readonly retries: number; readonly retryAtMs: number } | undefined;
}

export class CopyWriter {
  /** By site. */
  readonly #attempts = new Map<string, Attempt>();

  constructor(private readonly clock: Clock) {}

  /** The revision that the site's copy cannot get, and why. */
  rejectionIn(site: string): { readonly revision: string; readonly message: string } | undefined {
    const { revision = '', rejection } = this.#attempts.get(site) ?? {};
    return rejection && { revision, message: rejection.message };
  }

  /** Whether the last attempt for the site was a dry run. */
  wasDryRun(site: string): boolean {
    return this.#attempts.get(site)?.inputs.startsWith(DRY_RUN) ?? false;
  }

  /** The time until the next rejected write for one of the sites is due again, or Infinity. */
  retryMsOf(sites: readonly string[]): number {
    let atMs = Infinity;
    for (const site of sites) atMs = Math.min(atMs, this.#attempts.get(site)?.rejection?.retryAtMs ?? Infinity);
    return Math.max(1, atMs - this.clock.monotonic());
  }

  /** Forgets all other sites. */
  retain(names: readonly string[]): void {
    const sites = new Set(names);
    for (const site of this.#attempts.keys()) if (!sites.has(site)) this.#attempts.delete(site);
  }

  /**
   * Returns undefined if nothing is to be written now. `epoch` must change whenever a result of `nameInSite` may have.
   * The write throws ConflictError if the copy has changed meanwhile.
   */
  plan(source: Source, target: CopyTarget, copy: Copy | undefined, epoch: number): CopyWrite | undefined {
    if (target.isDryRun) return this.#planDryRun(source, target, copy);
    const { site, rendered, replicas, scaledFrom, selector = '' } = target;
    const isScaled = replicas === undefined || (replicas === copy?.object.replicas && scaledFrom === copy.scaledFrom);
    const revision = rendered?.revision ?? copy?.revision;
    const inputs = [revision, replicas, epoch].join();
    const last = this.#attempts.get(site);
    const known = last?.inputs === inputs ? last : undefined;
    if (known?.rejection && known.rejection.retryAtMs > this.clock.monotonic()) return undefined;
    if (revision === undefined || copy?.isTerminating || (!rendered && isScaled))
      return void this.#attempts.delete(site);
    const isCurrent =
      isScaled &&
      copy?.revision === revision &&
      copy.selector === selector &&
      copy.originalUid === source.object.metadata.uid;
    if (isCurrent && known?.fingerprint === copy.fingerprint) return undefined;
    return (client) =>
      this.#attempt(target, { inputs, revision, rejection: known?.rejection }, async () => {
        const wanted = rendered && wantedCopyOf(source, target, rendered);
        const isEqual = isCurrent && wanted && fingerprintOf(source.type, wanted) === copy.fingerprint;
        return isEqual ? copy.fingerprint : writeCopy(client, source.type, copy, wanted, target);
      });
  }

  /** A dry run that has succeeded is not repeated. */
  #planDryRun(source: Source, target: CopyTarget, copy: Copy | undefined): CopyWrite | undefined {
    const { site, rendered, replicas } = target;
    const isScaled = replicas === undefined || replicas === copy?.object.replicas;
    if (!rendered || copy?.isTerminating || (copy?.revision === rendered.revision && isScaled))
      return void this.#attempts.delete(site);
    const { revision } = rendered;
    const inputs = [DRY_RUN, revision, replicas].join();
    const last = this.#attempts.get(site);
    const known = last?.inputs === inputs ? last : undefined;
    if (known && (known.rejection?.retryAtMs ?? Infinity) > this.clock.monotonic()) return undefined;
    return (client) =>
      this.#attempt(target, { inputs, revision, rejection: known?.rejection }, () =>
        writeCopy(client, source.type, copy, wantedCopyOf(source, target, rendered), target),
      );
  }

  /** Remembers the fingerprint that `write` returns, or its rejection. `rejection` is the last one for these inputs. */
  async #attempt(target: CopyTarget, attempt: Attempt, write: () => Promise<string>): Promise<void> {
    const { site } = target;
    const { inputs, revision, rejection } = attempt;
    try {
      this.#attempts.set(site, { inputs, revision, fingerprint: await write() });
    } catch (error) {
      if (!(error instanceof StatusError && isRejected(error, target))) throw error;
      const retries = (rejection?.retries ?? -1) + 1;
      const retryAtMs = this.clock.monotonic() + backOffMs(retries, RETRY_FIRST_MS, RETRY_MAX_MS);
      this.#attempts.set(site, { inputs, revision, rejection: { message: error.message, retries, retryAtMs } });
    }
  }
}

/** A dry run that fails at an unreachable webhook confirms nothing, but must not hold up the other sites. */
function isRejected(error: StatusError, { isDryRun = false }: CopyTarget): boolean {
  if (isNamespaceTerminating(error)) return false;
  return REJECTIONS.includes(error.code) || isAlreadyExists(error) || (isDryRun && error.code === 500);
}

export function wantedCopyOf(
  { type, object }: Source,
  target: CopyTarget,
  { manifest, revision }: Rendered,
): KubeObject {
  const { site, replicas, approvedRevision, selector, nameInSite } = target;
  const error = findCopyError(object, manifest, site);
  if (error) throw new StatusError(422, 'Invalid', error);
  let copy: KubeObject;
  try {
    copy = siteCopyOf(type, manifest, site, nameInSite);
  } catch (cause) {
    if (!(cause instanceof TypeError)) throw cause;
    throw new StatusError(422, 'Invalid', 'an override removes a required field');
  }
  if (replicas !== undefined) copy['spec'].replicas = replicas;
  copy.metadata.ownerReferences = [controllerRef(object)];
  copy.metadata.annotations = {
    ...copy.metadata.annotations,
    [REVISION_ANNOTATION]: revision,
    ...(selector && { [SELECTOR_ANNOTATION]: selector }),
    ...(approvedRevision && { [APPROVED_ANNOTATION]: approvedRevision }),
  };
  return copy;
}

/**
 * Returns the new fingerprint. An update is conditional on the version that the decision was based on, so a controller
 * that has lost its shard cannot undo its successor's writes.
 */
async function writeCopy(
  client: ResourceClient,
  type: string,
  copy: Copy | undefined,
  wanted: KubeObject | undefined,
  { replicas, scaledFrom, isDryRun: dryRun = false }: CopyTarget,
): Promise<string> {
  const marked = (object: KubeObject) => annotated(object, SCALED_FROM_ANNOTATION, scaledFrom?.toString());
  if (!copy) return fingerprintOf(type, (await client.create(type, marked(wanted!), { dryRun })).stored.object);
  const existing = (await client.read(type, copy.key))?.object;
  const now = existing && copyOf(type, existing);
  if (now?.uid !== copy.uid || now.revision !== copy.revision || now.object.replicas !== copy.object.replicas)
    throw new StatusError(409, 'Conflict', `${copy.key} has changed`);
  if (type === 'jobs.batch' && wanted && !dryRun && (await waitsForWrongClaim(client, existing as Job, wanted))) {
    await deleteCopy(client, type, copy);
    throw new StatusError(409, 'Conflict', `${copy.key} is being replaced`);
  }
  const next = wanted
    ? updatedCopyOf(type, existing!, wanted)
    : { ...existing!, spec: { ...existing!['spec'], replicas } };
  return fingerprintOf(type, (await client.replace(type, marked(next), { dryRun })).stored.object);
}

const claimKeysOf = (workload: KubeObject): string[] =>
  claimsOf({ metadata: workload.metadata, spec: podSpecOf(workload) } as Pod).map(({ key }) => key);

/** A Job that was copied before its StatefulSet names a claim that will never exist, and its template cannot change. */
async function waitsForWrongClaim(client: ResourceClient, job: Job, wanted: KubeObject): Promise<boolean> {
  const { ready, succeeded, failed } = job.status ?? {};
  if (ready || succeeded || failed) return false;
  const wantedKeys = claimKeysOf(wanted);
  for (const key of claimKeysOf(job).filter((one) => !wantedKeys.includes(one)))
    if (!(await client.read(CLAIM_TYPE, key))) return true;
  return false;
}

/** Also deletes the copy's pods, which a Job or a ReplicationController would leave by default. */
export const deleteCopy = (client: ResourceClient, type: string, { key, uid }: Copy): Promise<boolean> =>
  unlessGone(client.delete(type, key, { preconditions: { uid }, propagationPolicy: 'Background' }));

/** Scales a StatefulSet's copy to zero, because deleting it could delete its claims. */
export const stopCopy = (client: ResourceClient, type: string, { key, uid }: Copy): Promise<boolean> =>
  unlessGone(
    client.update(type, key, uid, (set) =>
      annotated(withRetainedClaims(set, 0), REVISION_ANNOTATION, `stopped${RETAINING}`),
    ),
  );

function annotated(object: KubeObject, name: string, value: string | undefined): KubeObject {
  const { [name]: _, ...others } = object.metadata.annotations ?? {};
  return { ...object, metadata: { ...object.metadata, annotations: { ...others, ...(value && { [name]: value }) } } };
}
