/**
 * Builds the context for publishing a volume: its attributes and, if the driver requests them, pod information and
 * service account tokens.
 */
import type { CsiVolumeInfo } from '../../../schemas/messages/csi-volumes.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { type CsiVolume, podInfo } from './csi-volume.js';
import type { CsiSources } from './csi-volumes.js';

const TOKENS = 'csi.storage.k8s.io/serviceAccount.tokens';
const TOKEN_SECONDS = 3_600;

type Texts = Readonly<Record<string, string>>;

export async function volumeContext(
  pod: Pod,
  volume: CsiVolume,
  { driver = {}, secrets }: CsiVolumeInfo,
  sources: Pick<CsiSources, 'token'>,
): Promise<{ readonly context: Texts; readonly secrets: Texts }> {
  const tokens = await tokensFor(driver.tokenRequests ?? [], sources);
  const areSecret = driver.serviceAccountTokenInSecrets === true;
  return {
    context: {
      ...volume.attributes,
      ...(driver.podInfoOnMount ? podInfo(pod, volume) : {}),
      ...(areSecret ? {} : tokens),
    },
    secrets: { ...secrets.publish, ...(areSecret ? tokens : {}) },
  };
}

async function tokensFor(
  requests: readonly { readonly audience?: string; readonly expirationSeconds?: number }[],
  sources: Pick<CsiSources, 'token'>,
): Promise<Texts> {
  if (requests.length === 0) return {};
  const sorted = [...requests].sort((a, b) => ((a.audience ?? '') < (b.audience ?? '') ? -1 : 1));
  const tokens = await Promise.all(
    sorted.map(async ({ audience = '', expirationSeconds = TOKEN_SECONDS }) => {
      const { token, expiresAtMs } = await sources.token(audience, expirationSeconds);
      return [audience, { token, expirationTimestamp: formatTime(expiresAtMs) }] as const;
    }),
  );
  return { [TOKENS]: JSON.stringify(Object.fromEntries(tokens)) };
}
