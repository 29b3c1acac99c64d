/** Calls a CRI runtime, and reports failures as RuntimeErrors. */
import type { Socket } from 'node:net';
import type { Method } from '../../runtime/grpc/grpc-call.js';
import { GrpcClient } from '../../runtime/grpc/grpc-client.js';
import { GrpcError, grpcCode } from '../../runtime/grpc/grpc-error.js';
import type { Fields, Message } from '../../runtime/grpc/protobuf.js';
import { type Clock, sleep } from '../../runtime/process/clock.js';
import { RuntimeError } from '../containers/container-runtime.js';

/** The kubelet's `runtimeRequestTimeout`. */
export const CALL_MS = 120_000;

/** The calls that must not be canceled halfway, and that do not wait for a grace period or a download. */
const BRIEF_CHANGE = /\/(Run|Create|Start|StopPod|Remove)\w+$/;
const DRAIN_MS = 10_000;

interface CallOptions {
  readonly deadlineMs?: number;
  readonly signal?: AbortSignal;
  /** The kind of the errors that have no code of their own, which are most. `invalid` by default. */
  readonly kind?: RuntimeError['kind'];
}

export const isKind = (error: unknown, kind: RuntimeError['kind']): boolean =>
  error instanceof RuntimeError && error.kind === kind;

export const isUnimplemented = (error: unknown): boolean =>
  error instanceof Error && error.cause instanceof GrpcError && error.cause.code === grpcCode.unimplemented;

export class CriClient {
  readonly #grpc: GrpcClient;
  readonly #changes = new Set<Promise<unknown>>();
  #isClosed = false;

  /** The client keeps the process alive until it is closed. */
  constructor(
    readonly socketPath: string,
    private readonly clock: Clock,
    onConnected?: (socket: Socket) => void,
  ) {
    this.#grpc = new GrpcClient(socketPath, clock, { keepsProcessAlive: true, onConnected });
  }

  async call<Q extends Fields, A extends Fields>(
    method: Method<Q, A>,
    request: Message<Q>,
    { deadlineMs = CALL_MS, signal, kind }: CallOptions = {},
  ): Promise<Message<A>> {
    this.#assertOpen();
    const reply = this.#grpc.call(method, request, deadlineMs, signal).catch((error: Error) => this.#fail(error, kind));
    if (BRIEF_CHANGE.test(method.path)) this.#changes.add(reply);
    return reply.finally(() => this.#changes.delete(reply));
  }

  /** Like `call`, but resolves with undefined if the object does not exist. */
  find<Q extends Fields, A extends Fields>(
    method: Method<Q, A>,
    request: Message<Q>,
    options?: CallOptions,
  ): Promise<Message<A> | undefined> {
    return this.call(method, request, options).catch((error: Error) => {
      if (!isKind(error, 'not-found')) throw error;
      return undefined;
    });
  }

  async listen<Q extends Fields, A extends Fields>(
    method: Method<Q, A>,
    request: Message<Q>,
    onMessage: (message: Message<A>) => void,
  ): Promise<void> {
    this.#assertOpen();
    return this.#grpc.listen(method, request, onMessage).catch((error: Error) => this.#fail(error));
  }

  /** Fails all later calls, and waits a while for the changes in progress. */
  async drain(): Promise<void> {
    this.#isClosed = true;
    const done = new AbortController();
    await Promise.race([Promise.allSettled(this.#changes), sleep(this.clock, DRAIN_MS, done.signal)]);
    done.abort();
  }

  /** Aborts the calls in progress, and fails all later ones. */
  close(): void {
    this.#isClosed = true;
    this.#grpc.close();
  }

  #assertOpen(): void {
    if (this.#isClosed) throw new RuntimeError('unavailable', 'the connection to the container runtime is closed');
  }

  #fail(error: Error, otherwise: RuntimeError['kind'] = 'invalid'): never {
    const { code, description } = error instanceof GrpcError ? error : { code: undefined, description: error.message };
    const failure = (kind: RuntimeError['kind'], text = description) =>
      Object.assign(new RuntimeError(kind, text), { cause: error });
    // containerd answers before it has loaded its containers.
    if (code === grpcCode.unavailable || description === 'server is not initialized yet')
      throw failure('unavailable', `the container runtime at ${this.socketPath} is unavailable: ${description}`);
    throw failure(
      code === grpcCode.notFound ? 'not-found' : code === grpcCode.deadlineExceeded ? 'timeout' : otherwise,
    );
  }
}
