/** `troupe stack convert`. */
import { convertStack } from '../../../compose/deploy/convert-stack.js';
import { yamlText } from '../../../schemas/openapi/yaml-text.js';
import { loadStack, type ProjectOptions } from './load.js';
import { reporter, reportingFailure } from './stack-session.js';
import { stdout } from '../../../server/process/terminal.js';

interface ConvertFlags extends ProjectOptions {
  readonly namespace?: string;
  readonly output?: 'json';
}

export const convert = (name: string | undefined, flags: ConvertFlags): Promise<void> =>
  reportingFailure(async () => {
    const loaded = await loadStack(name, flags);
    const { namespace, shared, services } = (await convertStack(loaded, { namespace: flags.namespace }, reporter))();
    const items = [namespace, ...shared, ...services.flatMap(({ objects, workload }) => [...objects, workload])];
    const built = Object.keys(loaded.project.services).filter((service) => loaded.project.services[service]!.build);
    if (built.length > 0) reporter.warn(`convert builds nothing: build the images of ${built.join(', ')} yourself`);
    if (services.some(({ dependsOn }) => dependsOn.length > 0))
      reporter.warn('manifests have no start order, so depends_on has no effect on them');
    if (flags.output === 'json') stdout.json({ apiVersion: 'v1', kind: 'List', items });
    else stdout.write(items.map(yamlText).join('---\n'));
  });
