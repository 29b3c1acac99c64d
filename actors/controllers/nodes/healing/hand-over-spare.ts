/** Lets the spare of a pod that a rollout has replaced stand in for the new pod. */
import type { Draft, ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { StatusError } from '../../../../schemas/errors.js';
import { PRIMARY_ANNOTATION } from '../../../../schemas/kinds/pod/spares.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import type { Site } from '../../../../schemas/sites/site.js';
import { unlessGone } from '../../write-errors.js';
import type { HealingPod } from './healing-views.js';
import { findSpecRefusal, spareDraft } from './spare-draft.js';
import type { HandOver } from './spare-plan.js';

export async function handOverSpare({ spare, heir }: HandOver, site: Site, client: ResourceClient): Promise<void> {
  const [old, pod] = await Promise.all([readPod(spare, client), readPod(heir, client)]);
  if (!old || !pod) return;
  const formerNode = spare.spare.primary.node;
  // The new version may be one that must not run twice.
  const draft = findSpecRefusal(pod.spec) ? undefined : earlierVersionDraft(old, pod, site);
  if (draft && heir.node === formerNode) {
    const annotations = { [PRIMARY_ANNOTATION]: draft.metadata.annotations![PRIMARY_ANNOTATION] };
    const patch = { metadata: { annotations } };
    await unlessGone(
      client.patch('pods', spare.key, {
        patchType: 'merge',
        patch,
        target: '',
        preconditions: { uid: spare.uid },
      }),
    );
    return;
  }
  // The spare may share the new pod's node. The former pod's node has the earlier version's images.
  if (draft) await client.create('pods', pinnedTo(formerNode, draft)).catch(ignoreDenial);
  await unlessGone(client.delete('pods', spare.key, { preconditions: { uid: spare.uid } }));
}

async function readPod({ key, uid }: HealingPod, client: ResourceClient): Promise<Pod | undefined> {
  const pod = (await client.read('pods', key))?.object as Pod | undefined;
  return pod?.metadata.uid === uid ? pod : undefined;
}

/** A spare with the new pod's identity and the old spare's containers. No pod has its generation, so it is outdated. */
function earlierVersionDraft(old: Pod, pod: Pod, site: Site): Draft {
  const { nodeName, affinity, priority } = pod.spec;
  const metadata = { ...pod.metadata, generation: 0, annotations: old.metadata.annotations };
  return spareDraft({ ...pod, metadata, spec: { ...old.spec, nodeName, affinity, priority } } as Pod, site);
}

function pinnedTo(node: string, draft: Draft): Draft {
  const { nodeAffinity } = (draft as Pod).spec.affinity!;
  for (const term of nodeAffinity!.requiredDuringSchedulingIgnoredDuringExecution!.nodeSelectorTerms)
    term.matchFields!.push({ key: 'metadata.name', operator: 'In', values: [node] });
  return draft;
}

/** The site's status then explains why the new pod has no spare. */
function ignoreDenial(error: unknown): void {
  if (!(error instanceof StatusError) || error.code >= 500) throw error;
}
