/** Keeps the links of all members active, so that they notice silence, and wakes the link of an agent that says hello. */
import type { Subscription } from '../../../bus/bus.js';
import { memberHelloSubject } from '../../../bus/subjects.js';
import type { Actor, ActorContext } from '../../../runtime/actor/actor.js';
import type { Timer } from '../../../runtime/process/clock.js';
import { MEMBER_LINK_TYPE, MEMBER_SILENCE_MS, type MemberLinkProtocol } from '../../../schemas/messages/member-link.js';
import type { HubObjects } from './hub-objects.js';

export class MemberLinkActivator implements Actor {
  #hellos: Subscription | undefined;
  #sweep: Timer | undefined;
  #unwatch: (() => void) | undefined;

  constructor(
    private readonly self: ActorContext,
    private readonly objects: HubObjects,
  ) {}

  async start(): Promise<void> {
    await this.objects.loadProfiles();
    this.#unwatch = this.objects.onProfileChange((member) => this.#wake(member));
    this.#wakeAll();
  }

  stop(): void {
    this.#unwatch?.();
    this.#hellos?.unsubscribe();
    this.#sweep?.cancel();
  }

  /** Repeated, because nothing else restarts the link of a silent member after its shard has moved. */
  #wakeAll(): void {
    this.#sweep = undefined;
    for (const member of this.objects.names()) this.#wake(member);
  }

  #wake(member: string): void {
    if (!this.objects.profile(member)) return;
    const { bus, clock, directory } = this.self;
    this.#sweep ??= clock.after(MEMBER_SILENCE_MS, () => this.#wakeAll());
    this.#hellos ??= bus.subscribe(memberHelloSubject('*'), (_, subject) => this.#wake(subject.split('.').at(-1)!));
    directory
      .ref<MemberLinkProtocol>(MEMBER_LINK_TYPE, member)
      .wake({})
      .catch(() => undefined); // The next hello or sweep retries.
  }
}
