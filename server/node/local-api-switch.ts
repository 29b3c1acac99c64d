/** Runs the node's local API while its site has `offlineApi`. Other nodes load none of it. */
import { rm } from 'node:fs/promises';
import type { Socket } from 'node:net';
import type { ApiRoute } from '../../networking/services/frontends.js';
import type { LocalApiHooks } from '../../node-agent/pod/pod-services.js';
import type { VolumeSources } from '../../node-agent/volumes/pod-volumes.js';
import type { Pod } from '../../schemas/meta/object.js';
import { localApiDirectory } from './machine-caches.js';
import type { LocalApiParts, OpenedLocalApi } from './machine-local-api.js';

export class LocalApiSwitch implements LocalApiHooks {
  #isOn = false;
  /** Changes are chained, so that they take effect in order. */
  #opened: Promise<OpenedLocalApi | undefined> = Promise.resolve(undefined);
  #onRouteChange: (() => void) | undefined;

  /** Call before the agent starts. */
  follow(parts: LocalApiParts): void {
    const { agent, tunnel, deps } = parts;
    agent.site.onChange((settings) => {
      const isOn = settings?.offlineApi === true;
      if (isOn === this.#isOn) return;
      this.#isOn = isOn;
      const change = async (previous: OpenedLocalApi | undefined) => {
        await previous?.close();
        if (isOn) return (await import('./machine-local-api.js')).openLocalApi(parts);
        await rm(localApiDirectory(deps.dataDirectory), { recursive: true, force: true });
        return undefined;
      };
      this.#opened = this.#opened.then(change).catch((error: Error) => {
        deps.logger.warn({ error: error.message }, `failed to ${isOn ? 'start' : 'remove'} the API for offline pods`);
        return undefined;
      });
      tunnel.takeConnection = isOn ? (socket) => void this.#accept(socket) : undefined;
      this.#onRouteChange?.();
    });
  }

  /** The route to the tunnel is a spare one, unless it is the only one or the local API runs. */
  adaptRoute(route: ApiRoute, isOnlyRoute = false): ApiRoute {
    const isOn = () => this.#isOn;
    return {
      ...route,
      get isSpare() {
        return !isOnlyRoute && !isOn();
      },
      onChange: (listener) => void (this.#onRouteChange = listener),
    };
  }

  async wrapSources(pod: Pod, sources: VolumeSources, isStarting: boolean): Promise<VolumeSources> {
    return (await this.#opened)?.api.wrapSources(pod, sources, isStarting) ?? sources;
  }

  retainOnly(pods: () => Iterable<Pod>): void {
    void this.#opened.then((opened) => opened?.api.retainOnly(pods()));
  }

  flush(): void {
    void this.#opened.then((opened) => opened?.api.flush());
  }

  async stop(): Promise<void> {
    await (await this.#opened)?.close();
  }

  async #accept(socket: Socket): Promise<void> {
    const opened = await this.#opened;
    if (opened && !socket.destroyed) opened.api.accept(socket);
    else socket.destroy();
  }
}
