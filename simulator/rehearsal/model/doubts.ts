/** What a rehearsal cannot know. Each doubt has a name, by which a user can accept it. */

/** The first part of each name. Users' pipelines contain these, so none may be renamed. */
export const DOUBT_KINDS = [
  'secret',
  'secret-name',
  'secret-key',
  'release',
  'release-loss',
  'release-secret',
  'conflict',
  'merge',
  'image',
  'host-path',
  'sysctl',
  'webhook',
  'object',
  'uncompared',
  'unreadable',
  'probe',
  'port',
  'service',
  'network-policy',
  'operator',
  'scheduler',
  'provisioner',
  'volume',
  'resource-claim',
  'gate',
  'finalizer',
  'site',
  'federation',
  'preemption',
  'control-plane',
  'unstable',
  'unready',
  'template',
] as const;

export interface Doubt {
  /** Such as `secret/shop/login`. */
  readonly name: string;
  readonly text: string;
}

export interface NamedDoubt extends Doubt {
  readonly isAccepted: boolean;
}

export function doubt(kind: (typeof DOUBT_KINDS)[number], subject: string, text: string): Doubt {
  return { name: subject ? `${kind}/${subject}` : kind, text };
}

/** `accepted` is a name, or its first parts: `secret/shop` covers all Secrets of that namespace. */
export const covers = (accepted: string, name: string): boolean => `${name}/`.startsWith(`${accepted}/`);

/** Leaves out the conditions that did not hold. */
export const present = <T>(items: readonly (T | false | undefined | '')[]): T[] =>
  items.filter((item): item is T => !!item);

/** Separates the doubts that count from the accepted ones, and remembers both. */
export class Doubts {
  readonly #raised = new Map<string, NamedDoubt>();

  constructor(private readonly accepted: readonly string[]) {}

  /** Returns the distinct texts of those that are not accepted. */
  raise(doubts: readonly Doubt[]): string[] {
    const texts = new Set<string>();
    for (const { name, text } of doubts) {
      const isAccepted = this.accepted.some((accepted) => covers(accepted, name));
      this.#raised.set(`${name} ${text}`, { name, text, isAccepted });
      if (!isAccepted) texts.add(text);
    }
    return [...texts];
  }

  get raised(): NamedDoubt[] {
    return [...this.#raised.values()];
  }
}
