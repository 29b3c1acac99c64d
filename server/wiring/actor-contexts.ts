/** Creates the context in which one activation of an actor runs. */
import 'reflect-metadata';
import { inject, injectable } from 'tsyringe';
import type { ActorContext } from '../../runtime/actor/actor.js';
import { BusDirectory } from '../../runtime/actor/bus-directory.js';
import { BatchingEventRecorder } from '../../runtime/writes/batching-event-recorder.js';
import { setGuardsIfOwner } from '../../runtime/host/owner-guards.js';
import { ScopedViews } from '../../runtime/views/scoped-views.js';
import { LiveViews } from '../../runtime/views/live-views.js';
import { ComponentClients } from './component-clients.js';
import type { Sharing, WiringPorts } from './wiring-ports.js';
import { actorOriginator } from './system-originator.js';
import { PORTS, SHARING } from './wiring-ports.js';

@injectable()
export class ActorContexts {
  constructor(
    @inject(PORTS) private readonly ports: WiringPorts,
    @inject(SHARING) private readonly sharing: Sharing | undefined,
    @inject(ComponentClients) private readonly clients: ComponentClients,
    @inject(BusDirectory) private readonly directory: BusDirectory,
    @inject(BatchingEventRecorder) private readonly events: BatchingEventRecorder,
    @inject(LiveViews) private readonly views: LiveViews,
  ) {}

  create(type: string, name: string, token: string): ActorContext {
    const { bus, store, clock, random, turn, containment } = this.ports;
    const client = this.clients.clientOf(actorOriginator(type, name));
    const [directory, events] = [this.directory, this.events.by(client)];
    const views = new ScopedViews(this.views);
    const close = () => views.close();
    const setGuards: ActorContext['setGuards'] = (guarded, guards) =>
      this.sharing ? setGuardsIfOwner(store, { type, name, token }, guarded, guards) : store.setGuards(guarded, guards);
    return {
      type,
      name,
      token,
      directory,
      client,
      views,
      events,
      clock,
      random,
      turn,
      bus,
      setGuards,
      close,
      containment,
    };
  }
}
