import { type Live, useLive } from '../../data/live.js';
import { poll } from '../../data/use-json.js';
import type { ReleaseRevision } from './release.js';
import { loadPayload, type ReleasePayload, type RevisionSummary } from './release-payload.js';

/**
 * Loads revisions, and keeps only what `pick` returns, so that hidden values do not stay in the page. `purpose` must
 * determine `pick`. Without revisions, nothing is loaded.
 */
export function usePayloads<T>(
  purpose: string,
  revisions: readonly ReleaseRevision[] | undefined,
  pick: (...payloads: ReleasePayload[]) => T,
): Live<T> {
  const versions = revisions?.map(({ secret }) => `${secret.uid}@${secret.resourceVersion}`);
  return useLive<T>(versions && `release ${purpose} ${versions.join()}`, (publisher) =>
    poll(publisher, async () =>
      pick(...(await Promise.all(revisions!.map((revision) => loadPayload(revision, publisher.signal))))),
    ),
  );
}

export const useSummary = (revision: ReleaseRevision | undefined): Live<RevisionSummary> =>
  // A part of a string would keep the whole of it in memory.
  usePayloads('summary', revision && [revision], ({ summary }) => structuredClone(summary));
