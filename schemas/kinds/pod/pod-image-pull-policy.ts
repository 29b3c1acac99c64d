/** The default of imagePullPolicy, which depends on the image's tag. */

const PART = '[a-z0-9]+(?:(?:__?|\\.|-+)[a-z0-9]+)*';
const HOST = '(?:[A-Za-z0-9-]+(?:\\.[A-Za-z0-9-]+)*|\\[[0-9a-fA-F:]+\\])(?::\\d+)?';
const REPOSITORY = new RegExp(`^(?:${HOST}/)?${PART}(?:/${PART})*$`);

/**
 * `Always` for `latest` and for no tag at all, unless a digest pins the image or no image can have the name;
 * `IfNotPresent` otherwise.
 */
export function pullPolicyOf(image: string | undefined): 'Always' | 'IfNotPresent' {
  if (!image) return 'IfNotPresent';
  const at = image.indexOf('@');
  const name = at < 0 ? image : image.slice(0, at);
  const colon = name.lastIndexOf(':');
  const tagged = colon > name.lastIndexOf('/');
  const isLatest = tagged ? colon === name.length - 7 && name.endsWith(':latest') : at < 0;
  return isLatest && REPOSITORY.test(tagged ? name.slice(0, colon) : name) ? 'Always' : 'IfNotPresent';
}
