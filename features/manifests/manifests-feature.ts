/** Applies the files in the manifests directory of each control-plane node. */
import path from 'node:path';
import { manifestFileDefinition } from '../../schemas/manifests/manifest-file.js';
import { MANIFESTS_DIRECTORY } from '../../server/process/machine-directories.js';
import type { Feature } from '../feature.js';
import { watchManifests } from './watch-manifests.js';

export const manifestsFeature = (): Feature => ({
  name: 'manifests',
  definitions: [[manifestFileDefinition]],
  startClient: (context) =>
    watchManifests({ ...context, directory: path.join(context.dataDirectory, MANIFESTS_DIRECTORY) }),
});
