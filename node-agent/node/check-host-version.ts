/** Reports a control plane that is older than `OLDEST_PEER`. The agent stays connected, so that it keeps its pods. */
import type { Logger } from '../../runtime/process/logger.js';
import { BadRequestError } from '../../schemas/errors.js';
import { isSupportedPeer, OLDEST_PEER, release } from '../../schemas/release.js';
import type { UpLink } from './up-link.js';

/** `version` is from the reply to a registration. Never rejects. */
export async function checkHostVersion(
  version: string | undefined,
  link: Pick<UpLink, 'ask'>,
  logger: Pick<Logger, 'error'>,
): Promise<void> {
  const isOutdated = version === undefined ? await lacksRequestOf030(link) : !isSupportedPeer(version);
  if (!isOutdated) return;
  logger.error(
    { version: release.version },
    `the control plane runs a version older than ${OLDEST_PEER}, which this agent does not support; pods keep running. Run \`troupe upgrade\` on the control-plane nodes`,
  );
}

/** A host of 0.3.0 sends no version. It is the first to know this request, which changes nothing. */
async function lacksRequestOf030(link: Pick<UpLink, 'ask'>): Promise<boolean> {
  try {
    await link.ask('canReplacePod', { namespace: 'kube-system', pod: { name: 'version-probe', uid: 'none' } });
    return false;
  } catch (error) {
    return error instanceof BadRequestError;
  }
}
