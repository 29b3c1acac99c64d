/** Keeps what makes pods from being created before its namespace's restrictions are in force in the member. */
import { StatusError } from '../../../schemas/errors.js';
import { POD_SECURITY_LABEL, RESTRICTING_KINDS } from '../../../schemas/federation/restrictions.js';
import type { Manifest } from '../../../schemas/federation/work.js';
import type { WorkItem } from '../../../schemas/messages/member-link.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { MemberApi } from './member-api.js';

const isRestriction = ({ kind, metadata }: Manifest): boolean =>
  RESTRICTING_KINDS.has(kind) || (kind === 'Namespace' && metadata.labels?.[POD_SECURITY_LABEL] !== undefined);

/** True for Kubernetes' workloads, and for custom resources, whose operator may make pods. */
function mayMakePods({ apiVersion, kind }: Manifest): boolean {
  const group = apiVersion.split('/').at(-2) ?? '';
  const isCustom = group.includes('.') && !group.endsWith('.k8s.io') && !RESTRICTING_KINDS.has(kind);
  return isCustom || ['apps', 'batch'].includes(group) || kind === 'ReplicationController';
}

const namespaceOf = ({ kind, metadata }: Manifest): string | undefined =>
  kind === 'Namespace' ? metadata.name : metadata.namespace;

/** Spares the parsing of all other Works. */
const mayHaveRestriction = (text: string): boolean =>
  ['Namespace', ...RESTRICTING_KINDS.keys()].some((kind) => text.includes(`"kind":"${kind}"`));

function isInForce({ kind, metadata }: Manifest, found: KubeObject | undefined): boolean {
  if (!found) return false;
  if (kind === 'Namespace')
    return found.metadata.labels?.[POD_SECURITY_LABEL] === metadata.labels?.[POD_SECURITY_LABEL];
  // Admission takes a quota's limits from its status.
  const limits = kind === 'ResourceQuota' ? Object.keys(found['spec']?.hard ?? {}) : [];
  return limits.every((name) => found['status']?.hard?.[name] !== undefined);
}

export class NamespaceRestrictions {
  /** By the name of their Work. */
  readonly #manifests = new Map<string, readonly Manifest[]>();

  constructor(private readonly api: Pick<MemberApi, 'get'>) {}

  /** Call it when a Work is accepted, before any is applied. `text` is undefined if the Work is gone. */
  note(work: string, text: string | undefined): void {
    const spec = text !== undefined && mayHaveRestriction(text) ? (JSON.parse(text) as WorkItem).spec : undefined;
    const manifests = spec && !spec.tombstone ? spec.workload.manifests.filter(isRestriction) : [];
    if (manifests.length > 0) this.#manifests.set(work, manifests);
    else this.#manifests.delete(work);
  }

  /** Returns why the object must not be created yet. Rejects if the member cannot be read. */
  async findObstacle(manifest: Manifest): Promise<StatusError | undefined> {
    const { namespace } = manifest.metadata;
    if (!namespace || !mayMakePods(manifest)) return undefined;
    for (const one of [...this.#manifests.values()].flat())
      if (namespaceOf(one) === namespace && !isInForce(one, await this.api.get(one)))
        return new StatusError(409, 'Conflict', `waiting until ${one.kind} ${one.metadata.name} is in force`);
    return undefined;
  }
}
