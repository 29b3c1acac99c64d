/** Renders one version of an object for each member. Members with the same overrides share one result. */
import { createHash } from 'node:crypto';
import { StatusError } from '../../../../schemas/errors.js';
import type { ApprovedVersion } from '../../../../schemas/federation/allocation.js';
import { applyOverride } from '../../../../schemas/federation/apply-override.js';
import { deletesClaims, withRetainedClaims } from '../../../../schemas/federation/claim-retention.js';
import { replicasPathOf } from '../../../../schemas/federation/propagated-types.js';
import type { Manifest } from '../../../../schemas/federation/work.js';
import { withValueAtPath } from '../../../../schemas/kinds/custom-scale.js';
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';
import { type Labels, matchesSelector } from '../../../../schemas/meta/label-selector.js';
import { isJsonObject } from '../../../../schemas/patch/json-value.js';
import { replicasIn } from './work-view.js';

export interface Rendered {
  readonly manifest: Manifest;
  readonly replicas?: number | undefined;
  /** Ignores the replicas, so that scaling is not a rollout. */
  readonly revision: string;
}

/** The message of an override that does not apply. */
export interface RenderFailure {
  readonly error: string;
}

const sortKeys = (_: string, value: unknown): unknown =>
  isJsonObject(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value;

function renderedOf(manifest: Manifest, replicasPath: string): Rendered {
  const replicas = replicasIn(manifest, replicasPath);
  const hashed = replicas === undefined ? manifest : withValueAtPath(manifest, replicasPath, undefined);
  return {
    manifest,
    replicas,
    revision: createHash('sha256').update(JSON.stringify(hashed, sortKeys)).digest('hex').slice(0, 16),
  };
}

/** Ends the revision of a StatefulSet whose `whenScaled: Delete` is suspended. */
export const RETAINING = '-retaining';

/** The version that keeps its claims when it is scaled down. Most do anyway, and are returned as they are. */
export const retaining = (rendered: Rendered): Rendered =>
  deletesClaims(rendered.manifest, 'whenScaled')
    ? { ...rendered, manifest: withRetainedClaims(rendered.manifest), revision: rendered.revision + RETAINING }
    : rendered;

export class Renderer {
  /** By the indexes of the overrides that apply. */
  readonly #variants = new Map<string, Rendered | RenderFailure>();
  /** What the hub's admission has decided about overridden variants. `admitOverrides` writes it. */
  readonly verdicts = new Map<object, { readonly error?: string | undefined; readonly untilMs: number }>();

  constructor(
    readonly kind: KindDefinition,
    readonly version: ApprovedVersion,
  ) {}

  render(labels: Labels): Rendered | RenderFailure {
    const variant = this.variantFor(labels);
    const error = this.verdicts.get(variant)?.error;
    return error === undefined ? variant : { error };
  }

  /** Ignores admission. */
  variantFor(labels: Labels): Rendered | RenderFailure {
    const { manifest, overrides } = this.version;
    const indexes = overrides.flatMap(({ clusters }, index) =>
      !clusters || matchesSelector(clusters, labels) ? [index] : [],
    );
    let variant = this.#variants.get(indexes.join());
    if (variant) return variant;
    try {
      variant = renderedOf(
        indexes.reduce((next, index) => applyOverride(this.kind, next, overrides[index]!), manifest),
        replicasPathOf(this.kind),
      );
      // These replicas depend on labels, and a changed label must not delete claims.
      if (variant.replicas !== replicasIn(manifest)) variant = retaining(variant);
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
      variant = { error: error.message };
    }
    this.#variants.set(indexes.join(), variant);
    return variant;
  }
}
