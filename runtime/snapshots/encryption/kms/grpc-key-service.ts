/** A KMS v2 client that uses gRPC over a Unix socket. */
import type { Method } from '../../../grpc/grpc-call.js';
import { GrpcClient } from '../../../grpc/grpc-client.js';
import { GrpcError, grpcCode } from '../../../grpc/grpc-error.js';
import type { Fields, Message } from '../../../grpc/protobuf.js';
import type { Clock } from '../../../process/clock.js';
import type { Random } from '../../../process/random.js';
import type { KeyService, KeyServiceConfig, KmsCiphertext } from './key-service.js';
import { decrypt, encrypt, status } from './service-messages.js';

export class GrpcKeyService implements KeyService {
  constructor(
    private readonly config: KeyServiceConfig,
    private readonly ports: { readonly clock: Clock; readonly random: Pick<Random, 'uuid'> },
  ) {}

  async currentKeyId(): Promise<string> {
    const { version, health, keyId } = await this.#call(status, {});
    if (version !== 'v2' && version !== 'v2beta1')
      throw this.#error(`it reports ${version || 'no version'}, but v2 is required`);
    if (health !== 'ok') throw this.#error(`it reports that it is unhealthy: ${health ?? ''}`);
    if (!keyId) throw this.#error('it returned no key ID');
    return keyId;
  }

  async encrypt(clear: Uint8Array): Promise<KmsCiphertext> {
    const request = { clear: Buffer.from(clear), uid: this.ports.random.uuid() };
    const { ciphertext, keyId, annotations = {} } = await this.#call(encrypt, request);
    if (!ciphertext?.length || !keyId) throw this.#error('it returned no ciphertext');
    return { ciphertext, keyId, annotations };
  }

  async decrypt({ ciphertext, keyId, annotations }: KmsCiphertext): Promise<Uint8Array> {
    const { clear = Buffer.alloc(0) } = await this.#call(decrypt, {
      ciphertext: Buffer.from(ciphertext),
      uid: this.ports.random.uuid(),
      keyId,
      annotations: Object.fromEntries(Object.entries(annotations).map(([key, value]) => [key, Buffer.from(value)])),
    });
    return clear;
  }

  #error(reason: string): Error {
    return new Error(`KMS plugin ${JSON.stringify(this.config.name)} at ${this.config.socket} failed: ${reason}`);
  }

  /** Opens a new connection for each call, because calls are rare. */
  async #call<Q extends Fields, A extends Fields>(method: Method<Q, A>, request: Message<Q>): Promise<Message<A>> {
    const { socket, timeoutMs } = this.config;
    const client = new GrpcClient(socket, this.ports.clock);
    try {
      return await client.call(method, request, timeoutMs);
    } catch (error) {
      if (!(error instanceof GrpcError)) throw this.#error((error as Error).message);
      throw this.#error(error.code === grpcCode.deadlineExceeded ? 'the request timed out' : error.description);
    } finally {
      client.close();
    }
  }
}
