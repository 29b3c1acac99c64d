/** Pulls an image with each matching credential in turn, as the kubelet does. */
import type { Secret } from '../../schemas/meta/object.js';
import {
  type ContainerRuntime,
  type ImageInfo,
  type RegistryAuth,
  RuntimeError,
} from '../containers/container-runtime.js';
import { registryOf } from '../containers/registry-pattern.js';
import { authsFor } from './registry-auth.js';

/** One login for each pull secret that a pod may have. A single Secret could hold thousands. */
const POD_LOGINS_MAX = 100;
const ERRORS_SHOWN_MAX = 3;

export interface PullRequest {
  readonly reference: string;
  readonly secrets: readonly Secret[];
  readonly silenceMs: number | undefined;
  readonly platform?: string | undefined;
  /** Whether an error makes further attempts pointless. */
  readonly isFinal: (error: unknown) => boolean;
}

export interface PullResult {
  readonly image: ImageInfo;
  /** Set if one of the pod's own credentials was used. */
  readonly podAuth: RegistryAuth | undefined;
}

/** Returns a filter that passes each login once, whichever entries hold it. */
function distinctLogins(): (auth: RegistryAuth) => boolean {
  const seen = new Set<string>();
  return ({ username, password, identityToken }) => {
    const key = JSON.stringify([username, password, identityToken]);
    return !seen.has(key) && Boolean(seen.add(key));
  };
}

/**
 * Goes on after any error, because registries and runtimes word a refusal in many ways. Throws RuntimeError
 * `unavailable`, or an Error that describes all attempts and has the first one's error as its cause.
 */
export async function pullWithAnyAuth(
  runtime: Pick<ContainerRuntime, 'pullImage' | 'logins'>,
  { reference, secrets, silenceMs, platform, isFinal }: PullRequest,
): Promise<PullResult> {
  const isUntried = distinctLogins();
  const own = authsFor(reference, secrets).filter(isUntried);
  const errors: Error[] = [];
  const notes: string[] = [];
  if (secrets.length > 0 && own.length === 0)
    notes.push(`no image pull secret of the pod has a login for this image in ${registryOf(reference).host}`);
  if (own.length > POD_LOGINS_MAX) notes.push(`only ${POD_LOGINS_MAX} of the pod's ${own.length} logins were tried`);
  // The node's helpers run only if the pod's own credentials fail.
  async function* candidates(): AsyncGenerator<RegistryAuth | undefined> {
    yield* own.slice(0, POD_LOGINS_MAX);
    const { configs = [], failures = [] } = (await runtime.logins?.(reference)) ?? {};
    notes.push(...failures);
    yield* authsFor(reference, [], configs).filter(isUntried);
    // An expired login on the node must not block public images.
    if (own.length === 0) yield undefined;
  }
  for await (const auth of candidates()) {
    try {
      const image = await runtime.pullImage(reference, auth, undefined, silenceMs, platform);
      return { image, podAuth: auth && own.includes(auth) ? auth : undefined };
    } catch (error) {
      if (!(error instanceof RuntimeError) || error.kind === 'unavailable') throw error;
      errors.push(error);
      if (isFinal(error)) break;
    }
  }
  const shown = [...new Set(errors.map(({ message }) => message))].slice(0, ERRORS_SHOWN_MAX).join('; next attempt: ');
  throw new Error(notes.length > 0 ? `${shown} (${notes.join('; ')})` : shown, { cause: errors[0] });
}
