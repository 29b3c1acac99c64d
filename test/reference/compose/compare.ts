/** Compares the loader's result with Compose's. */
import { loadProject } from '../../../compose/load/load-project.js';
import { ComposeError, type LoadOptions, type LoadPorts } from '../../../compose/project.js';
import type { Answer } from '../../harness/programs/real-compose.js';

export async function askLoader(options: LoadOptions, ports: LoadPorts): Promise<Answer> {
  try {
    return { project: (await loadProject(options, ports)).project };
  } catch (error) {
    if (error instanceof ComposeError) return { error: error.message };
    throw error;
  }
}

/** Returns one line for each difference. Two rejections are equal, whatever their wording. */
export function differences(ours: Answer, theirs: Answer): string[] {
  if ('project' in ours && 'project' in theirs) return differencesAt('', ours.project, theirs.project);
  if ('error' in ours) return 'error' in theirs ? [] : [`only the loader rejects it: ${ours.error}`];
  return [`only Compose rejects it: ${'error' in theirs ? theirs.error : ''}`];
}

/** What only Compose prints, as `PATH=JSON`: placeholders for keys that are not set, and a key that it has resolved. */
const ONLY_PRINTED = [
  /^\.services\..+\.(command|entrypoint)=null$/,
  /^\.services\..+\.deploy\.(resources|placement)=\{\}$/,
  /^\.services\..+\.develop\.watch\.\d+\.exec=\{"command":null\}$/,
  /^\.services\..+\.label_file=/,
];

/** Compose prints `x-` keys only at the top level. */
const isHiddenExtension = (path: string, key: string): boolean =>
  key.startsWith('x-') && !/^$|^\.(services|networks|volumes|secrets|configs)$|\.(labels|environment|args)$/.test(path);

const isCollection = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null;

function differencesAt(path: string, ours: unknown, theirs: unknown): string[] {
  if (isCollection(ours) && isCollection(theirs) && Array.isArray(ours) === Array.isArray(theirs))
    return [...new Set([...Object.keys(ours), ...Object.keys(theirs)])]
      .filter((key) => Object.hasOwn(theirs, key) || !isHiddenExtension(path, key))
      .flatMap((key) => differencesAt(`${path}.${key}`, ours[key], theirs[key]));
  const [mine, expected] = [JSON.stringify(ours), JSON.stringify(theirs)];
  if (mine === expected) return [];
  if (ours === undefined && ONLY_PRINTED.some((pattern) => pattern.test(`${path}=${expected}`))) return [];
  // Compose does not print models.
  if (path === '.models' && theirs === undefined) return [];
  return [`${path}: the loader has ${mine}, and Compose ${expected}`];
}
