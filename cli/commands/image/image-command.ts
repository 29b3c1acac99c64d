/** Defines `troupe image`. */
import type { Command } from 'commander';
import { parseDirectory } from '../../../server/flags/shared-flags.js';
import { examples } from '../../../server/process/command-line.js';

export function addImage(program: Command): void {
  program
    .command('image')
    .description("Manage the images of this machine's node")
    .command('import')
    .description("Load images into this machine's node without a registry")
    .argument(
      '<source...>',
      "Archive of `docker save` or OCI archive, which may be gzipped; - for stdin; or the name of an image in this machine's Docker Engine",
    )
    .option(
      '--data-dir, --data <dir>',
      "Data directory of the cluster or node (default: ./.troupe, or that of this machine's node)",
      parseDirectory,
    )
    .addHelpText('after', examples('image import', ['shop.tar', 'shop:1.4']))
    .action(async (sources, options) => (await import('./import.js')).importImages(sources, options));
}
