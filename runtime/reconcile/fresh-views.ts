/**
 * Provides views that contain everything committed before they were requested. A controller whose shard has just been
 * claimed therefore sees the previous owner's writes, even if this process's caches were behind.
 */
import { type View, Views, type ViewSpec } from '../views/view.js';

export class FreshViews extends Views {
  /** The resource types of all requested views. */
  readonly types = new Set<string>();

  constructor(private readonly views: Views) {
    super();
  }

  /** Throws ServiceUnavailableError if the store's latest revision cannot be read. */
  async of<P>(spec: ViewSpec<P>): Promise<View<P>> {
    const view = await this.views.of(spec);
    this.types.add(spec.type);
    await view.fresh();
    return view;
  }
}
