/** Creates a namespace's objects, so that its restrictions are in force before anything can run. Safe to repeat. */
import { ServerError } from '../../../../client/cluster-client.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { messageInAdvice } from '../../../../schemas/text/advice-text.js';
import { stderr } from '../../../../server/process/terminal.js';
import { progressPrinter } from '../cluster/follow-request.js';
import type { ObjectWriter } from './object-writer.js';
import { isBeforeQuotas, nameOf, QUOTA, RESTORING, typeOf } from '../objects/restored-objects.js';
import { RestoredQuotas } from './restored-quotas.js';

interface RestoredData {
  restoreClaims(): Promise<void>;
  /** Called once admission can judge the namespace's pods, and before any exists. */
  restoreHostPaths(): Promise<void>;
}

/** Without these, pods would run unprotected or unlimited, or get empty volumes and new passwords. */
const INDISPENSABLE = /NetworkPolicy$|^(LimitRange|PersistentVolumeClaim|Secret)$/;

/** `drafts` are in the order of `selectRestored`. `mark` stays on the Namespace until all of them exist. */
export async function writeObjects(
  writer: ObjectWriter,
  drafts: readonly KubeObject[],
  mark: string,
  data: RestoredData,
): Promise<void> {
  const [namespace, show] = [drafts[0]!, progressPrinter()];
  const annotations = { ...namespace.metadata.annotations, [RESTORING]: mark };
  await writer.create({ ...namespace, metadata: { ...namespace.metadata, annotations } });
  await data.restoreClaims();
  const refused = new Set<KubeObject>();
  const noteRefusal = (draft: KubeObject) => (error: Error) => {
    const line = `failed to restore ${nameOf(draft)}: ${messageInAdvice(error.message)}`;
    if (!(error instanceof ServerError) || INDISPENSABLE.test(draft.kind)) throw new Error(line);
    stderr.line(line);
    refused.add(draft);
  };
  let count = 1;
  const create = async (objects: readonly KubeObject[]): Promise<void> => {
    for (const draft of objects) {
      show(`Creating objects: ${count++} of ${drafts.length}`);
      await writer.create(draft).catch(noteRefusal(draft));
    }
  };
  const isQuota = (draft: KubeObject): boolean => typeOf(draft) === QUOTA;
  const following = drafts.filter((draft) => !isBeforeQuotas(draft) && !isQuota(draft));
  const quotas = new RestoredQuotas(writer, drafts.filter(isQuota), following);
  await create(drafts.slice(1).filter(isBeforeQuotas));
  await data.restoreHostPaths();
  await quotas.enforce();
  await create(following);
  await quotas.lower();
  for (const draft of drafts) await writer.link(draft).catch(noteRefusal(draft));
  if (refused.size > 0)
    throw new Error(
      `${refused.size} of ${drafts.length} objects were refused: fix the causes, and repeat this command`,
    );
  await writer.patch(namespace, { metadata: { annotations: { [RESTORING]: null } } });
}
