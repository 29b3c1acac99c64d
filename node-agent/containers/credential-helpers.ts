/** Asks Docker's credential helpers, which `credsStore` and `credHelpers` in its configuration name, for a login. */
import { homedir } from 'node:os';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { NodeLogins } from './container-runtime.js';
import { runCredentialProgram } from './credential-program.js';
import { Limiter } from '../../runtime/process/limiter.js';
import { dockerServerOf } from './registry-pattern.js';

/** The fields of Docker's configuration that name helpers. */
export interface HelperSettings {
  readonly credsStore?: unknown;
  readonly credHelpers?: Readonly<Record<string, unknown>> | null;
}

/** Long enough to confirm a keychain's dialog. A helper that hangs delays each pull by this time. */
const DEADLINE_MS = 30_000;
/** Pods choose the registries, and some helpers are large programs. */
const RUNNING_MAX = 4;
/** The protocol's answer if there is no login. Some helpers print it as an error. */
const NOT_FOUND = 'credentials not found in native keychain';
/** The protocol's user name for an identity token. */
const TOKEN_USER = '<token>';
const NONE: NodeLogins = { configs: [], failures: [] };

export class CredentialHelpers {
  readonly #limiter = new Limiter(RUNNING_MAX);
  /** Deduplicates requests. Answers are not cached, because users log in after a pull has failed. */
  readonly #pending = new Map<string, Promise<NodeLogins>>();

  constructor(
    private readonly clock: Clock,
    private readonly logger: Logger,
    private readonly env: Readonly<Record<string, string | undefined>> = process.env,
  ) {}

  /** `domain` is the registry of a parsed image reference. Never rejects. */
  async loginsFor({ credsStore, credHelpers }: HelperSettings, domain: string): Promise<NodeLogins> {
    const server = dockerServerOf(domain);
    // As in Docker, an empty entry exempts its registry from `credsStore`.
    const name = Object.entries(credHelpers ?? {}).find(([key]) => key === server || key === domain)?.[1] ?? credsStore;
    if (!name) return NONE;
    // A slash would make it a path.
    if (typeof name !== 'string' || !/^[\w.+-]{1,100}$/.test(name))
      return { configs: [], failures: [`the name of the node's credential helper for ${domain} is invalid`] };
    const key = `${name} ${server}`;
    const request =
      this.#pending.get(key) ??
      this.#limiter
        .run(() => this.#query(`docker-credential-${name}`, server))
        .finally(() => this.#pending.delete(key));
    this.#pending.set(key, request);
    return request;
  }

  async #query(program: string, server: string): Promise<NodeLogins> {
    // Helpers keep their settings in the home directory, which systemd does not tell a system service.
    const env = { HOME: homedir(), ...this.env };
    const call = { program, args: ['get'], env, input: server, deadlineMs: DEADLINE_MS };
    const { failure, stdout, stderr } = await runCredentialProgram(call, this.clock);
    if ((stdout.trim() || stderr.trim()) === NOT_FOUND) return NONE;
    const logins = failure === undefined ? parseAnswer(stdout, server) : undefined;
    if (logins) return logins;
    const cause = failure ?? 'printed no valid answer';
    // A helper that fails prints the reason in place of its answer.
    const reason = failure === undefined || stdout.includes('{') ? '' : stdout;
    const output = `${reason}\n${stderr}`.trim().slice(-1_000);
    this.logger.warn({ helper: program, registry: server, error: cause, output }, 'credential helper failed');
    return { configs: [], failures: [`the node's credential helper ${program} ${cause}`] };
  }
}

function parseAnswer(text: string, server: string): NodeLogins | undefined {
  try {
    const { Username: username = '', Secret: secret } = JSON.parse(text) as Record<string, unknown>;
    if (typeof username !== 'string' || typeof secret !== 'string') return undefined;
    const entry = username === TOKEN_USER ? { identitytoken: secret } : { username, password: secret };
    return secret ? { configs: [JSON.stringify({ auths: { [server]: entry } })], failures: [] } : NONE;
  } catch {
    return undefined; // The parser's error would quote the password.
  }
}
