/** Why a volume is in its node's trash. The names are stored on nodes, so they must not change. Pure. */

const DESCRIPTIONS = {
  DeletedByUser: 'deleted by a user',
  DeletedByController: 'deleted by a controller',
  DeletedByHelm: 'deleted by Helm',
  DeletedAsHook: 'deleted as a Helm hook',
  NamespaceDeleted: 'deleted with its namespace',
  Restored: 'replaced by a restore',
  Moved: 'moved to another node',
} as const;

export type DeletionReason = keyof typeof DESCRIPTIONS;

export interface DeletionCause {
  /** Absent if it is unknown. */
  readonly reason?: DeletionReason | undefined;
  /** The controller, for `DeletedByController`. */
  readonly controller?: string | undefined;
}

/** Annotation on a built-in volume: the `DeletionCause` of its claim, as JSON. */
export const CLAIM_DELETION = 'volume.troupe.dev/claim-deletion';

const CONTROLLER_CHARACTERS_MAX = 128;

/** Whether the claim was deleted although no user named it or its namespace. */
export const isUnrequested = ({ reason }: DeletionCause): boolean =>
  reason === 'DeletedByController' || reason === 'DeletedByHelm';

/** Drops what this release does not know. */
function checkCause({ reason, controller }: DeletionCause): DeletionCause {
  if (typeof reason !== 'string' || !Object.hasOwn(DESCRIPTIONS, reason)) return {};
  if (typeof controller !== 'string') return { reason };
  return { reason, controller: controller.slice(0, CONTROLLER_CHARACTERS_MAX) };
}

/** A missing or damaged annotation has no reason. */
export function parseDeletionCause(annotation: string | undefined): DeletionCause {
  try {
    return checkCause(JSON.parse(annotation ?? ''));
  } catch {
    return {};
  }
}

/** Returns words that follow "the volume was", or undefined if the reason is unknown. */
export function describeDeletion(cause: DeletionCause): string | undefined {
  const { reason, controller } = checkCause(cause);
  return reason && `${DESCRIPTIONS[reason]}${controller ? ` (${controller})` : ''}`;
}
