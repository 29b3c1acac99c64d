/**
 * Sends each overridden version of an object through the hub's admission before a member gets it. This runs in the
 * controller, because the result depends on the object, its Placements and the members' labels, which change separately.
 */
import type { Originator, ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { StatusError } from '../../../../schemas/errors.js';
import type { Manifest } from '../../../../schemas/federation/work.js';
import { cloneJson } from '../../../../schemas/meta/clone.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import type { Labels } from '../../../../schemas/meta/label-selector.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { inBatches } from '../../../../actors/controllers/in-batches.js';
import type { Rendered, Renderer } from './renderer.js';
import { desiredOf, type Source } from './sources.js';
import type { WorkItem } from './work-view.js';

/** A refusal may end without an event: a webhook returns, or a policy changes. */
const RETRY_MS = 10_000;
/** Has no permissions, so that a policy's exemption for controllers does not cover what a team wrote. */
const AUTHOR: Originator = { username: 'troupe:placement-override', groups: ['system:authenticated'], class: 'system' };

interface Placed {
  readonly source: Source;
  readonly scope: { readonly members: ReadonlyMap<string, { readonly labels: Labels }> };
  readonly works: ReadonlyMap<string, WorkItem>;
}

/** Returns why a version with overrides may not be delivered, or throws that as StatusError. `base` has no overrides. */
export type FindRefusal = (
  source: Source,
  base: Manifest,
  variant: Manifest,
  client: ResourceClient,
) => Promise<string | undefined>;

/** Afterwards, `renderer` returns an error for each refused version. Returns the time until the next attempt. */
export async function admitOverrides(
  renderer: Renderer,
  { source, scope, works }: Placed,
  client: ResourceClient,
  nowMs: number,
  findRefusal: FindRefusal = findMemberRefusal,
): Promise<number> {
  const { version, verdicts } = renderer;
  if (version.overrides.length === 0) return Infinity;
  const variants = new Set<Rendered>();
  for (const [name, { labels }] of scope.members) {
    const [variant, work] = [renderer.variantFor(labels), works.get(name)];
    if ('error' in variant || variant.manifest === version.manifest) continue;
    variants.add(variant);
    // Like a stored object, a version that has been sent is not admitted again. Revisions ignore replicas.
    const isSent = work?.revision === variant.revision && [work.replicas, desiredOf(source)].includes(variant.replicas);
    if (isSent) verdicts.set(variant, { untilMs: Infinity });
  }
  const due = [...variants].filter((variant) => (verdicts.get(variant)?.untilMs ?? nowMs) <= nowMs);
  await inBatches(due, async (variant) => {
    const error = await findRefusal(source, version.manifest, variant.manifest, client.as(AUTHOR)).catch(
      messageOfRefusal,
    );
    verdicts.set(variant, { error, untilMs: error === undefined ? Infinity : nowMs + RETRY_MS });
  });
  return [...variants].some((variant) => verdicts.get(variant)!.error !== undefined) ? RETRY_MS : Infinity;
}

function messageOfRefusal(error: unknown): string {
  if (error instanceof StatusError) return error.message;
  throw error;
}

/** The request is a creation, because an override may set immutable fields. */
export function creationOf(
  { kind, key, object: { metadata } }: Source,
  manifest: Manifest,
): Parameters<ResourceClient['admit']>[0] & { readonly object: KubeObject } {
  const { uid, creationTimestamp } = metadata;
  const object = cloneJson({ ...manifest, metadata: { ...manifest.metadata, uid, creationTimestamp } }) as KubeObject;
  kind.applyDefaults(object);
  return { definition: kind, key, operation: 'CREATE', subresource: '', dryRun: true, object };
}

const findMemberRefusal: FindRefusal = async (source, base, variant, client) => {
  const { object, ...write } = creationOf(source, variant);
  const mutated = await client.admit({ ...write, object: cloneJson(object) });
  if (deepEqual(mutated, object)) return undefined;
  // Members get the version without mutations, which may differ from one request to the next.
  const path = findMutatedOverride(base, object, mutated, '');
  if (path !== undefined) return `the hub's mutating admission changes ${path}: put its result into the override`;
  await client.admit({ ...write, object, isFinal: true });
  return undefined;
};

const hasFields = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null;

/** Returns the path of a value that both an override and admission have changed. */
function findMutatedOverride(base: unknown, sent: unknown, mutated: unknown, path: string): string | undefined {
  if (deepEqual(base, sent) || deepEqual(sent, mutated)) return undefined;
  if (!hasFields(base) || !hasFields(sent) || !hasFields(mutated)) return path;
  return Object.keys({ ...base, ...sent })
    .map((name) => findMutatedOverride(base[name], sent[name], mutated[name], `${path}.${name}`))
    .find((found) => found !== undefined);
}
