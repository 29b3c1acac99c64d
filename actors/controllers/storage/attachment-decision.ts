/** Decides to which nodes a volume should be attached and from which it may be detached. Pure. */
import type { Node } from '../../../schemas/meta/object.js';

/** How long an unready node may still be writing before the volume is force-detached, as in Kubernetes. */
const detachAnywayMs = 6 * 60_000;
const OUT_OF_SERVICE = 'node.kubernetes.io/out-of-service';

export interface Attachment {
  readonly node: string;
  readonly isTerminating: boolean;
}

export interface AttachmentSteps {
  readonly attach: readonly string[];
  /** Nodes that no longer need the volume. The caller must check that they have released it. */
  readonly detach: readonly string[];
  /** Nodes that must wait until another node has released the volume. */
  readonly waiting: readonly string[];
}

/** `isShared` means that the volume may be attached to several nodes at once. */
export function attachmentSteps(
  wanted: readonly string[],
  attachments: readonly Attachment[],
  isShared: boolean,
): AttachmentSteps {
  const attached = new Set(attachments.map(({ node }) => node));
  const missing = wanted.filter((node) => !attached.has(node));
  const detach = attachments
    .filter(({ node, isTerminating }) => !isTerminating && !wanted.includes(node))
    .map(({ node }) => node);
  if (isShared) return { attach: missing, detach, waiting: [] };
  const attach = attached.size === 0 ? missing.slice(0, 1) : [];
  return { attach, detach, waiting: missing.slice(attach.length) };
}

/** Whether the node may still be using the volume. `volume` is its name in `volumesInUse`. False for a deleted node. */
export function mayBeInUse(node: Node | undefined, volume: string, nowMs: number): boolean {
  if (!node) return false;
  const { spec, status } = node;
  if (spec?.taints?.some(({ key }) => key === OUT_OF_SERVICE)) return false;
  if (!status?.volumesInUse?.includes(volume)) return false;
  const ready = status.conditions?.find(({ type }) => type === 'Ready');
  if (!ready || ready.status === 'True') return true;
  return nowMs - Date.parse(String(ready.lastTransitionTime)) < detachAnywayMs;
}
