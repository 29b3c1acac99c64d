/** Sends an object through an admission rule, by creating, updating and deleting it, and judges the verdict. */
import type { Manifest } from '../../../sdk/definitions/kind.js';
import { SetupError } from '../findings/finding.js';
import type { RunContext } from '../findings/run-context.js';
import { nameOf } from '../findings/story.js';
import type { Action } from '../plan/plan.js';
import type { ExtensionProcesses } from '../process/extension-processes.js';
import type { AdminClient, Reply } from './admin-client.js';

const DENIED = /^admission webhook "[^"]+" denied the request: /;

interface SubmitParts extends RunContext {
  readonly client: AdminClient;
  readonly processes: ExtensionProcesses;
}

/** An object with the name of one of `test.objects` is an update of it. Dry runs leave that one as it is. */
function requestsFor(object: Manifest, { extension, client }: SubmitParts): Record<string, () => Promise<Reply>> {
  if (extension.test?.objects?.some((input) => nameOf(client.locate(input)) === nameOf(object)))
    return {
      updates: () => client.patch(object, object, '?dryRun=All'),
      deletes: () => client.delete(object, { dryRun: ['All'] }),
    };
  return {
    creates: () => client.create(object),
    updates: () => client.patch(object, { metadata: { annotations: { 'example.test/note': 'edit' } } }),
    deletes: () => client.delete(object, { gracePeriodSeconds: 0 }),
  };
}

/** Resolves with the API server's reason if it rejects a generated object by itself. */
export async function submitObject(
  { object, expected }: Extract<Action, { type: 'submit' }>,
  parts: SubmitParts,
): Promise<string | undefined> {
  const { client, processes, story, report } = parts;
  // Left by an earlier attempt, or by a rule that forbids deletions. The verdict might then be about the wrong object.
  const requests = requestsFor(object, parts);
  if (requests['creates'] && client.get(object)) return undefined;
  const disruptions = () => processes.faults.count + processes.unanswered;
  const [before, isStale] = [disruptions(), processes.watches.isStale];
  for (const [verb, send] of Object.entries(requests)) {
    processes.leader?.failures.clear();
    const { failure } = await send();
    story.add('user', `${verb} ${nameOf(object)}${failure ? `, which fails: ${failure.replace(DENIED, '')}` : ''}`);
    // The failure policy decides while the rule is unavailable, and a stale cache may show what is gone.
    if (isStale || disruptions() !== before) {
      if (requests['creates'] && client.get(object)) await removeWhenPossible(object, parts);
      return undefined;
    }
    const [error] = processes.leader?.failures.values() ?? [];
    if (error) {
      report({ type: 'error', message: `The rule fails for ${nameOf(object)}: ${error}` });
      return undefined;
    }
    if (!failure) continue;
    if (!DENIED.test(failure) && expected) throw new SetupError(`the API server rejects ${nameOf(object)}: ${failure}`);
    if (!DENIED.test(failure)) return failure;
    const message = `The rule rejects ${nameOf(object)}, which is in test.accepts: ${failure.replace(DENIED, '')}`;
    if (expected === 'admitted') report({ type: 'wrong-verdict', message });
    return undefined;
  }
  const message = `The rule admits ${nameOf(object)}, which is in test.rejects.`;
  if (expected === 'rejected') report({ type: 'wrong-verdict', message });
  return undefined;
}

/** Keeps an object that was admitted unchecked from affecting later verdicts and `test.check`. */
async function removeWhenPossible(object: Manifest, { client, processes }: SubmitParts): Promise<void> {
  processes.faults.disarm();
  await client.waitFor(() => processes.leader !== undefined, 60_000);
  await client.delete(object, { gracePeriodSeconds: 0 });
}
