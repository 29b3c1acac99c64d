import { Renderer } from '../../../../../../features/federation/controller/objects/renderer.js';

const unmarkedRenderers = new WeakMap<Renderer, Renderer>();

/** Renders the revisions with which a release before marks has written its copies. */
export function withoutMarks(renderer: Renderer): Renderer {
  const { kind, version } = renderer;
  if (!unmarkedRenderers.has(renderer)) {
    const overrides = version.overrides.filter(({ target }) => !['ConfigMap', 'Secret'].includes(target.kind));
    unmarkedRenderers.set(renderer, new Renderer(kind, { ...version, overrides }));
  }
  return unmarkedRenderers.get(renderer)!;
}
