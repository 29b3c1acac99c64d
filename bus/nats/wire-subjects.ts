/**
 * Maps bus subjects (../subjects.ts) to NATS subjects by prefixing the cluster name, and builds the subjects for
 * replies and stream frames. An agent may publish only on `<cluster>.up.<node>.>` and receives its own traffic on
 * `<cluster>.down.<node>.>`. Replies to requests under `down.<node>` therefore go under `up.<node>`, and vice versa.
 */
import { MEMBERS_TOKEN, nodeToken } from '../subjects.js';

export type BusRole = 'host' | 'gateway' | 'agent' | 'operator';

/** Identifies a process on the bus. An agent uses the name of its node. */
export interface BusIdentity {
  readonly role: BusRole;
  readonly name: string;
}

const clusterName = /^[A-Za-z0-9][A-Za-z0-9_-]{0,62}$/;

export class WireSubjects {
  readonly #prefix: string;
  /** This process's role and name as subject tokens, such as `host.h1`. */
  readonly #self: string;
  /** The reply pattern for subjects that are not specific to a node, which is nearly all of them. */
  readonly #replies: string;

  /**
   * `instanceId` distinguishes this run of the process from earlier ones. Throws if the cluster name is not a valid
   * subject token.
   */
  constructor(
    cluster: string,
    private readonly identity: BusIdentity,
    readonly instanceId: string,
  ) {
    if (!clusterName.test(cluster))
      throw new Error(
        `the cluster name ${JSON.stringify(cluster)} must consist of at most 63 letters, digits, - and _`,
      );
    this.#prefix = `${cluster}.`;
    this.#self = selfToken(identity);
    this.#replies = `${this.#prefix}reply.${this.#self}.${instanceId}.*`;
  }

  get role(): BusRole {
    return this.identity.role;
  }

  toWire(subject: string): string {
    return this.#prefix + subject;
  }

  fromWire(wire: string): string {
    return wire.slice(this.#prefix.length);
  }

  /** The subject on which this process accepts batches of requests for any of its shards. */
  home(): string {
    return `ask.home.${this.#self}.${this.instanceId}`;
  }

  /**
   * The prefix of the reply subject for requests to `subject`. The caller appends a token that identifies the batch.
   */
  replyBase(subject: string): string {
    const [first, node] = subject.split('.');
    // The node's name already identifies its agent, and the subject crosses the node's link twice per request.
    if (first === 'up') return `${this.#prefix}down.${node}.reply.${this.instanceId}`;
    if (first === 'down') return `${this.#prefix}up.${node}.reply.${this.#self}.${this.instanceId}`;
    return `${this.#prefix}reply.${this.#self}.${this.instanceId}`;
  }

  /** The pattern that matches all replies to requests on subjects of this kind. */
  replyPattern(subject: string): string {
    const mayBeOfNode = subject.startsWith('up') || subject.startsWith('down');
    return mayBeOfNode ? this.#withNodeWildcard(this.replyBase(subject), subject, '*') : this.#replies;
  }

  /**
   * Whether a request received on `wire` may be answered on `reply`. This stops a sender from making this process
   * publish on a subject that the sender itself may not use.
   */
  mayReply(wire: string, reply: string): boolean {
    const [first, node] = this.fromWire(wire).split('.');
    if (first === 'up') return reply.startsWith(`${this.#prefix}down.${node}.reply.`);
    if (first === 'down') return reply.startsWith(`${this.#prefix}up.${node}.reply.`);
    return reply.startsWith(`${this.#prefix}reply.`);
  }

  /** The subject on which this process receives the acknowledgements of its paced transfers on `wire`. */
  ackSubject(wire: string): string {
    return `${this.replyBase(this.fromWire(wire))}.p`;
  }

  /**
   * Returns the node's token if `wire` crosses the node's link from this process: an agent's `up.<node>`, or another
   * role's `down.<node>`.
   */
  linkOf(wire: string): string | undefined {
    const direction = this.identity.role === 'agent' ? 'up.' : 'down.';
    return wire.startsWith(direction, this.#prefix.length) ? nodeOf(wire) : undefined;
  }

  /** The subject for frames from a stream's opener to its server. */
  streamToServer(subject: string, id: string): string {
    return `${this.#prefix}${subject}.${this.#self}.${id}`;
  }

  /** The subject for frames back to the opener. Streams go only to agents, so `subject` must be under `down.<node>`. */
  streamToOpener(subject: string, id: string): string {
    return `${this.#prefix}${backSubject(subject)}.${this.#self}.${id}`;
  }

  /** The pattern that matches all returning frames of streams on subjects of this kind. */
  streamOpenerPattern(subject: string): string {
    return this.#withNodeWildcard(this.streamToOpener(subject, '*'), subject);
  }

  /** The pattern to which a stream server subscribes. */
  streamServerPattern(subject: string): string {
    backSubject(subject);
    return `${this.#prefix}${subject}.*.*.*`;
  }

  /** The subject on which a stream server responds to a frame received on `wire`. */
  streamReply(subject: string, wire: string): string {
    return `${this.#prefix}${backSubject(subject)}${wire.slice(this.#prefix.length + subject.length)}`;
  }

  #withNodeWildcard(wire: string, subject: string, last?: string): string {
    const tokens = wire.split('.');
    const first = subject.split('.')[0];
    // An agent may subscribe only under its own node, and a gateway not to the replies to nodes.
    const { role } = this.identity;
    const isExact = role === 'agent' || (role === 'gateway' && tokens[2] === MEMBERS_TOKEN);
    if ((first === 'up' || first === 'down') && !isExact) tokens[2] = '*';
    return (last ? [...tokens, last] : tokens).join('.');
  }
}

export const selfToken = ({ role, name }: BusIdentity): string => `${role}.${nodeToken(name)}`;

/** Returns the node's token in a wire subject under `up.<node>` or `down.<node>`. */
export const nodeOf = (wire: string): string => wire.split('.', 3)[2] ?? '';

function backSubject(subject: string): string {
  const [first, ...rest] = subject.split('.');
  if (first !== 'down') throw new Error(`cannot open a stream to ${subject}: only node agents accept streams`);
  return `up.${rest.join('.')}`;
}
