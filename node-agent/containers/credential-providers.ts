/**
 * Runs the kubelet's image credential provider plugins: executables that read a request on stdin and write registry
 * credentials to stdout.
 */
import { basename } from 'node:path';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import { parseDuration } from '../../schemas/cel/values/time.js';
import type { NodeLogins } from './container-runtime.js';
import { runCredentialProgram } from './credential-program.js';
import { mergeLogins } from './node-logins.js';
import { matchRegistryPattern, registryOf } from './registry-pattern.js';

export interface CredentialProvider {
  /** The executable's absolute path. */
  readonly program: string;
  readonly args: readonly string[];
  /** The complete environment. */
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly matchImages: readonly string[];
  readonly apiVersion: string;
  /** The cache duration for responses that specify none. */
  readonly cacheMs: number;
}

interface ProviderResponse {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly cacheKeyType?: string;
  readonly cacheDuration?: string;
  readonly auth?: Record<string, { readonly username?: string; readonly password?: string } | null>;
}

/** The same timeout as the kubelet's. */
const DEADLINE_MS = 60_000;

export class CredentialProviders {
  readonly #cache = new Map<string, { readonly logins: NodeLogins; readonly untilMs: number }>();
  /** Deduplicates requests, since pods that start together often use the same image. */
  readonly #pending = new Map<string, Promise<NodeLogins>>();

  constructor(
    private readonly providers: readonly CredentialProvider[],
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  /** Never rejects. */
  async loginsFor(reference: string): Promise<NodeLogins> {
    const nowMs = this.clock.monotonic();
    for (const [key, { untilMs }] of this.#cache) if (untilMs <= nowMs) this.#cache.delete(key);
    const image = repositoryOf(reference);
    const fitting = this.providers.filter(({ matchImages }) =>
      matchImages.some((pattern) => matchRegistryPattern(pattern, image) !== undefined),
    );
    return mergeLogins(await Promise.all(fitting.map((provider) => this.#loginsOf(provider, image))));
  }

  async #loginsOf(provider: CredentialProvider, image: string): Promise<NodeLogins> {
    const keys = keysOf(provider, image);
    const cached = [...keys.values()].map((key) => this.#cache.get(key)).find(Boolean);
    if (cached) return cached.logins;
    const question = `${provider.program} ${image}`;
    const request =
      this.#pending.get(question) ?? this.#query(provider, image).finally(() => this.#pending.delete(question));
    this.#pending.set(question, request);
    return request;
  }

  async #query(provider: CredentialProvider, image: string): Promise<NodeLogins> {
    try {
      const answer = parseResponse(await run(provider, image, this.clock));
      const key = keysOf(provider, image).get(answer.cacheKeyType);
      if (answer.apiVersion !== provider.apiVersion || answer.kind !== 'CredentialProviderResponse' || !key)
        throw new Error(
          `the provider's output is not a CredentialProviderResponse of ${provider.apiVersion} with a valid cacheKeyType`,
        );
      const logins = { configs: [JSON.stringify({ auths: passwordsIn(answer) })], failures: [] };
      const nanos = parseDuration(answer.cacheDuration ?? '')?.nanos;
      const cachedMs = nanos === undefined ? provider.cacheMs : Number(nanos) / 1e6;
      this.#cache.set(key, { logins, untilMs: this.clock.monotonic() + cachedMs });
      return logins;
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      this.logger.warn({ provider: provider.program, image, error: reason }, 'image credential provider failed');
      return { configs: [], failures: [`the node's credential provider ${basename(provider.program)} failed`] };
    }
  }
}

/** Returns the repository without tag and digest, with Docker's default registry and namespace filled in. */
function repositoryOf(reference: string): string {
  const { host, path } = registryOf(reference);
  const name = path.replace(/[:@].*/, '');
  return `${host}/${host === 'docker.io' && !name.includes('/') ? 'library/' : ''}${name}`;
}

/** Returns the cache key for each possible cacheKeyType. */
const keysOf = ({ program }: CredentialProvider, image: string): ReadonlyMap<string | undefined, string> =>
  new Map([
    ['Image', `${program} ${image}`],
    ['Registry', `${program} ${registryOf(image).host}`],
    ['Global', program],
  ]);

const passwordsIn = ({ auth }: ProviderResponse) =>
  Object.fromEntries(Object.entries(auth ?? {}).filter(([, login]) => typeof login?.username === 'string'));

/** Hides the parser's error, which would quote the output and with it passwords. */
function parseResponse(text: string): ProviderResponse {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    throw new Error("the provider's output is not valid JSON");
  }
}

async function run(
  { program, args, env, apiVersion }: CredentialProvider,
  image: string,
  clock: Clock,
): Promise<string> {
  const input = `${JSON.stringify({ apiVersion, kind: 'CredentialProviderRequest', image })}\n`;
  const call = { program, args, env, input, deadlineMs: DEADLINE_MS };
  const { failure, stdout, stderr } = await runCredentialProgram(call, clock);
  if (failure !== undefined) throw new Error(`the provider ${failure}: ${stderr.trim().slice(-1_000)}`);
  return stdout;
}
