/**
 * The connection to one Docker Engine. It negotiates the API version, converts errors to RuntimeErrors and puts
 * deadlines on requests.
 */
import { availableParallelism } from 'node:os';
import type { Readable } from 'node:stream';
import Docker from 'dockerode';
import type { Clock } from '../../../runtime/process/clock.js';
import { RuntimeError } from '../container-runtime.js';
import { type DockerAddress, dockerOptions } from '../docker-address.js';
import { Limiter } from '../../../runtime/process/limiter.js';

/** The newest API version that has been tested. An older engine's own version is used for it. */
const API_VERSION_MAX = '1.47';
const NOT_MODIFIED = 304;
const CALL_DEADLINE_MS = 120_000;
/** More concurrency does not increase dockerd's throughput and slows down each call. */
const HEAVY_CALLS_MAX = Math.max(4, availableParallelism());

interface DockerError extends Error {
  statusCode?: number;
  json?: { message?: string };
  code?: string;
}

/** The prefix that dockerode adds to the engine's message. */
const PREFACE = /^\(HTTP code \d+\) .*? - /;

/** Returns the engine's error message without dockerode's prefix. */
export function messageOf(error: unknown): string {
  const { json, message } = error as DockerError;
  return json?.message ?? message?.replace(PREFACE, '').trim() ?? String(error);
}

function statusCodeOf(error: unknown): number | undefined {
  return (error as DockerError).statusCode;
}

/**
 * `kind` applies to errors that the engine returned. A lost connection becomes `unavailable` and a missing object
 * `not-found`.
 */
export function asRuntimeError(error: unknown, kind: RuntimeError['kind'] = 'invalid'): RuntimeError {
  if (error instanceof RuntimeError) return error;
  const status = statusCodeOf(error);
  if (status === undefined) return new RuntimeError('unavailable', messageOf(error));
  const message = messageOf(error);
  // A start also returns 404 when the executable is missing.
  if (status === 404 && (kind !== 'start-failed' || /No such container/i.test(message))) {
    return new RuntimeError('not-found', message);
  }
  return new RuntimeError(kind, message);
}

const numbersOf = (version: string) => version.split('.').map(Number);

const isVersion = (text: string | undefined): text is string => /^\d+\.\d+$/.test(text ?? '');

function isOlder(version: string, than: string): boolean {
  const [[major = 0, minor = 0], [otherMajor = 0, otherMinor = 0]] = [numbersOf(version), numbersOf(than)];
  return major < otherMajor || (major === otherMajor && minor < otherMinor);
}

/** Returns the version that the engine serves and that is closest to the newest known one. Undefined if invalid. */
export function negotiatedVersion(newest: string | undefined, oldest?: string): string | undefined {
  if (!isVersion(newest)) return undefined;
  if (isOlder(newest, API_VERSION_MAX)) return newest;
  return isVersion(oldest) && isOlder(API_VERSION_MAX, oldest) ? oldest : API_VERSION_MAX;
}

/** Whether a signal failed because the container had exited, in Docker's words or Podman's. */
export const isNotRunning = (error: unknown): boolean =>
  /is not running|can only kill running containers|container state improper/.test(messageOf(error));

/**
 * All requests go through `call`. Expensive ones (create, start, remove) use `runLimited`, which limits their
 * concurrency.
 */
export class Engine {
  readonly docker: Docker;
  private readonly clock: Clock;
  private readonly heavyCalls = new Limiter(HEAVY_CALLS_MAX);
  private negotiated: Promise<void> | undefined;
  private foundPodman = false;

  constructor(docker: Docker | DockerAddress, clock: Clock) {
    this.docker = docker instanceof Docker ? docker : new Docker(dockerOptions(docker));
    this.clock = clock;
  }

  /** Throws RuntimeError, with `kind` if the engine rejects the request. */
  async call<T>(
    request: (docker: Docker) => Promise<T>,
    kind: RuntimeError['kind'] = 'invalid',
    deadlineMs = CALL_DEADLINE_MS,
  ): Promise<T> {
    await this.negotiate();
    return this.withDeadline(request(this.docker), deadlineMs).catch((error: unknown) => {
      if (statusCodeOf(error) === NOT_MODIFIED) return undefined as T; // Already started or stopped, as requested.
      throw asRuntimeError(error, kind);
    });
  }

  runLimited<T>(request: (docker: Docker) => Promise<T>, kind: RuntimeError['kind'] = 'invalid'): Promise<T> {
    return this.heavyCalls.run(() => this.call(request, kind));
  }

  /**
   * Like `runLimited`, but goes first in the queue. A pod that is being started is finished before the next, so the
   * first of many pods run early.
   */
  urgent<T>(request: (docker: Docker) => Promise<T>, kind: RuntimeError['kind'] = 'invalid'): Promise<T> {
    return this.heavyCalls.run(() => this.call(request, kind), true);
  }

  /** Returns undefined if the engine responds with 404. Does not retry. */
  async find<T>(request: (docker: Docker) => Promise<T>): Promise<T | undefined> {
    try {
      return await this.call(request);
    } catch (error) {
      if ((error as RuntimeError).kind === 'not-found') return undefined;
      throw error;
    }
  }

  /** Sends a GET and streams the response, which dockerode would buffer. Throws RuntimeError. */
  async read(path: string, query: Record<string, unknown>, signal?: AbortSignal): Promise<Readable> {
    await this.negotiate();
    const options = { ...query, ...(signal ? { abortSignal: signal } : {}) };
    return new Promise((resolve, reject) => {
      const dial = {
        path: `${path}?`,
        method: 'GET',
        isStream: true,
        abortSignal: signal,
        statusCodes: { 200: true },
        options,
      };
      this.docker.modem.dial(dial as never, (error, answer) =>
        error ? reject(asRuntimeError(error)) : resolve(answer as Readable),
      );
    });
  }

  /** Whether this is Podman's Docker-compatible API. Throws RuntimeError. */
  async isPodman(): Promise<boolean> {
    await this.negotiate();
    return this.foundPodman;
  }

  /** Negotiates the version again, because the engine may have been replaced while it was unavailable. */
  renegotiate(): void {
    if (!this.negotiated) return;
    this.negotiated = undefined;
    (this.docker.modem as { version?: string }).version = undefined;
  }

  private negotiate(): Promise<void> {
    this.negotiated ??= this.queryVersion().catch((error: unknown) => {
      this.negotiated = undefined;
      throw asRuntimeError(error, 'unavailable');
    });
    return this.negotiated;
  }

  private async queryVersion(): Promise<void> {
    const modem = this.docker.modem as { version?: string };
    const { ApiVersion, MinAPIVersion, Components } = await this.withDeadline(this.docker.version(), 10_000);
    this.foundPodman = Components?.some(({ Name }) => Name === 'Podman Engine') ?? false;
    const version = negotiatedVersion(ApiVersion, MinAPIVersion);
    if (version) modem.version = `v${version}`;
  }

  private withDeadline<T>(promise: Promise<T>, ms: number): Promise<T> {
    return new Promise((resolve, reject) => {
      const timer = this.clock.after(ms, () =>
        reject(new RuntimeError('timeout', `Docker did not respond within ${ms / 1000} s`)),
      );
      promise.then(resolve, reject).finally(() => timer.cancel());
    });
  }
}
