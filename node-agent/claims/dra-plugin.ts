/** The client for a DRA driver's plugin on this node. During a rolling update, a driver has two endpoints. */
import { connect } from 'node:net';
import type { AllocatedClaim } from '../../schemas/messages/prepared-claims.js';
import type { Method } from '../../runtime/grpc/grpc-call.js';
import { GrpcClient } from '../../runtime/grpc/grpc-client.js';
import type { Fields, Message } from '../../runtime/grpc/protobuf.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { ClaimDriver, ClaimName, PreparedDevice } from './claim-host.js';
import { type DraVersion, prepareResources, unprepareResources } from './dra-messages.js';

/** The same timeout as the kubelet's. */
const CALL_MS = 45_000;
const ENDPOINTS_MAX = 4;

interface Endpoint {
  readonly path: string;
  readonly version: DraVersion;
  /** Undefined if the driver does not report the health of its devices. */
  readonly healthService: string | undefined;
}

/** A killed driver leaves its socket behind. */
function isListening(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path);
    const settle = (result: boolean) => () => {
      socket.destroy();
      resolve(result);
    };
    socket.once('connect', settle(true)).once('error', settle(false));
  });
}

export class DraPlugin implements ClaimDriver {
  /** Newest first. */
  #endpoints: readonly Endpoint[] = [];

  constructor(
    private readonly name: string,
    private readonly clock: Clock,
  ) {}

  get isRegistered(): boolean {
    return this.#endpoints.length > 0;
  }

  register(endpoint: Endpoint): void {
    this.#endpoints = [endpoint, ...this.#endpoints.filter(({ path }) => path !== endpoint.path)].slice(
      0,
      ENDPOINTS_MAX,
    );
  }

  unregister(): void {
    this.#endpoints = [];
  }

  /** Returns the newest endpoint that accepts connections. */
  async findEndpoint(): Promise<Endpoint | undefined> {
    for (const endpoint of this.#endpoints) if (await isListening(endpoint.path)) return endpoint;
    return undefined;
  }

  async prepare({ namespace, name, uid }: AllocatedClaim): Promise<readonly PreparedDevice[]> {
    const { claims = [] } = await this.#call(prepareResources, { claims: [{ namespace, name, uid }] });
    const entry = claims.find((each) => each.uid === uid);
    this.#check('NodePrepareResources', name, entry);
    return (entry?.result?.devices ?? []).map(({ requests = [], pool = '', device = '', cdi = [], shareID }) => ({
      requests: requests.map((request) => request.split('/')[0]!),
      pool,
      device,
      cdi,
      ...(shareID && { shareID }),
    }));
  }

  async unprepare({ namespace, name, uid }: ClaimName): Promise<void> {
    const { claims = [] } = await this.#call(unprepareResources, { claims: [{ namespace, name, uid }] });
    this.#check(
      'NodeUnprepareResources',
      name,
      claims.find((each) => each.uid === uid),
    );
  }

  #check(method: string, claim: string, entry: { readonly result?: { readonly error?: string } } | undefined): void {
    const error = entry ? entry.result?.error : 'the response does not mention it';
    if (error) throw new Error(`${method} failed for ResourceClaim ${claim}: ${error}`);
  }

  async #call<Q extends Fields, A extends Fields>(
    methodOf: (version: DraVersion) => Method<Q, A>,
    request: Message<Q>,
  ): Promise<Message<A>> {
    const endpoint = await this.findEndpoint();
    if (!endpoint) throw new Error(`DRA driver ${this.name} is registered but not running`);
    const client = new GrpcClient(endpoint.path, this.clock);
    try {
      return await client.call(methodOf(endpoint.version), request, CALL_MS);
    } catch (error) {
      throw new Error(`DRA driver ${this.name}: ${(error as Error).message}`, { cause: error });
    } finally {
      client.close();
    }
  }
}
