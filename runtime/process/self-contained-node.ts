/**
 * Whether a copy of a Node.js executable runs elsewhere, as those from nodejs.org do. The builds of Linux distributions
 * and of conda load libnode, OpenSSL or libuv from their own installation. `variables` are the build's settings.
 */
export function isSelfContainedNode(variables: object = process.config.variables): boolean {
  return !Object.entries(variables).some(
    ([name, value]) => name.startsWith('node_shared') && (value === true || value === 'true'),
  );
}
