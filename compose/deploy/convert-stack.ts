/** Reads the files that the conversion needs, converts, and reports its warnings and refusals. */
import type { Conversion, Facts, Notice } from '../convert/conversion.js';
import { convertProject } from '../convert/convert-project.js';
import { neededFiles } from '../convert/needed-facts.js';
import type { LoadedProject } from '../project.js';
import { readFileFacts } from './file-facts.js';
import { type Reporter, StackError } from './stack-error.js';

type ImageFacts = Pick<Facts, 'images' | 'imageVolumes'>;

const noticeText = ({ file, line, key, reason }: Notice): string => `${file}:${line}: ${key}: ${reason}`;

/**
 * Throws StackError with all refusals, so that they come before any build. Returns a function that gives the conversion
 * for the built images, and that throws likewise.
 */
export async function convertStack(
  loaded: LoadedProject,
  known: Pick<Facts, 'namespace' | 'cluster'>,
  reporter: Reporter,
): Promise<(images?: ImageFacts) => Conversion> {
  const facts = { ...known, files: await readFileFacts(neededFiles(loaded, known.cluster)) };
  const reported = new Set<string>();
  const convert = (images?: ImageFacts) => {
    const conversion = convertProject(loaded, { ...facts, ...images });
    for (const warning of conversion.warnings.map(noticeText)) {
      if (!reported.has(warning)) reporter.warn(warning);
      reported.add(warning);
    }
    if (conversion.refusals.length === 0) return conversion;
    const message = `cannot convert stack ${loaded.project.name}; nothing was changed`;
    throw new StackError(message, conversion.refusals.map(noticeText));
  };
  const withoutImages = convert();
  return (images) => (images ? convert(images) : withoutImages);
}
