/** Finds the stack and the services that the arguments `[name] [services...]` mean, for every stack command. */
import { ignoring } from '../../../client/server-error.js';
import { listWorkloads } from '../../../compose/operate/list-workloads.js';
import { readFirstArgument } from '../../../compose/operate/read-arguments.js';
import type { LoadedProject } from '../../../compose/project.js';
import { namespaceOf } from '../../../schemas/stacks/object-names.js';
import { serviceNameOf } from '../../../schemas/stacks/service-actions.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { loadQuietly, type ProjectOptions } from './load.js';
import { type ClusterOptions, withApi } from './stack-session.js';

export interface TargetOptions extends ClusterOptions, ProjectOptions {}

export interface Target {
  readonly stack: string;
  /** The arguments after the stack's name, if that was given. They are not checked. */
  readonly services: readonly string[];
  /** The project in the user's directory, if the stack's name was taken from it. */
  readonly local?: LoadedProject;
}

/** `command` is such as `logs`. Connects only if the first argument is a local service. Throws if it is ambiguous. */
export async function resolveTarget(
  command: string,
  given: readonly (string | undefined)[],
  options: TargetOptions,
): Promise<Target> {
  const words = given.filter((word) => word !== undefined);
  const [first, ...rest] = words;
  if ((options.projectName ?? first) === '')
    throw new Error("the stack's name is empty: give a name, or omit the argument");
  if (options.projectName !== undefined) return { stack: options.projectName, services: words };
  if (first === undefined) {
    const local = await loadQuietly(undefined, options).catch((error: Error) => {
      throw new Error(`specify the stack's name, which cannot be taken from this directory: ${error.message}`);
    });
    return { stack: local.project.name, services: [], local };
  }
  const named = { stack: first, services: rest };
  // Standard input and other pipes cannot be read twice.
  const paths = [...(options.file ?? []), ...(options.envFile ?? []), process.env['COMPOSE_FILE'] ?? ''];
  if (paths.some((path) => /^(-$|\/dev\/(stdin|fd\/)|\/proc\/)/.test(path))) return named;
  const local = await loadQuietly(undefined, options).catch(() => undefined);
  if (!local || ![...Object.keys(local.project.services), ...local.disabledServices].includes(first)) return named;

  const project = local.project.name;
  const [own = [], namesakeServices = []] = await listServices([project, first], options);
  const meaning = readFirstArgument({ command, words, project, isProjectDeployed: own.length > 0, namesakeServices });
  if (meaning !== 'ambiguous') return meaning === 'stack' ? named : { stack: project, services: words, local };
  const namespace = options.namespace ? ['-n', options.namespace] : [];
  const spell = (verb: string, ...args: string[]) =>
    `\`${followUpLine('stack', [verb, ...namespace, '-p', ...args])}\``;
  const forService = spell(['rm', 'down'].includes(command) ? 'stop' : command, project, ...words);
  throw new Error(
    `${first} can mean a stack or a service, so nothing was done: use ${spell(command, ...words)} for the stack, or ${forService} for the service`,
  );
}

const listServices = (stacks: readonly string[], options: ClusterOptions): Promise<(string[] | undefined)[]> =>
  withApi(undefined, options, (api) =>
    Promise.all(
      stacks.map(async (stack) => {
        const scope = api.in(options.namespace ?? namespaceOf(stack));
        return (await listWorkloads(scope, stack).catch(ignoring(403)))?.map(serviceNameOf);
      }),
    ),
  );
