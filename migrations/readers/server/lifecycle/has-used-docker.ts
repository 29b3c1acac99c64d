import { existsSync } from 'node:fs';
import path from 'node:path';

/** For a machine without a CRI runtime. Earlier releases recorded no engine, but their real nodes wrote agent.json. */
export const hasUsedDocker = (persisted: { readonly docker?: unknown }, dataDirectory: string): boolean =>
  Boolean(persisted.docker) || existsSync(path.join(dataDirectory, 'agent.json'));
