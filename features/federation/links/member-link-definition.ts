/** Defines `member-link`. Only the activator is loaded until the cluster has a member. */
import type { Actor, ActorContext, ActorDefinition } from '../../../runtime/actor/actor.js';
import type { ResourceCaches } from '../../../runtime/views/resource-cache.js';
import { MEMBER_LINK_TYPE, type MemberLinkProtocol } from '../../../schemas/messages/member-link.js';
import { HubObjects } from './hub-objects.js';
import type { MemberLink } from './member-link.js';
import { MemberLinkActivator } from './member-link-activator.js';

/** No member has this name. */
const ACTIVATOR = 'Activator';

export function memberLinkDefinition(caches: ResourceCaches): ActorDefinition {
  const objects = new HubObjects(caches);
  return {
    type: MEMBER_LINK_TYPE,
    resident: [ACTIVATOR],
    create: (context) =>
      context.name === ACTIVATOR ? new MemberLinkActivator(context, objects) : new MemberLinkActor(context, objects),
  };
}

/** Address: `member-link/<member>`. Actors never stop by themselves, so this one outlives a member that has left. */
class MemberLinkActor implements Actor, MemberLinkProtocol {
  #link: MemberLink | undefined;

  constructor(
    private readonly self: ActorContext,
    private readonly objects: HubObjects,
  ) {}

  async start(abandoned: AbortSignal): Promise<void> {
    const [{ MemberLink: Link }] = await Promise.all([import('./member-link.js'), this.objects.load()]);
    abandoned.throwIfAborted();
    this.#link = new Link(this.self, this.objects);
  }

  stop(): void {
    this.#link?.stop();
  }

  async wake(): Promise<void> {}
}
