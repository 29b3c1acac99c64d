/** The upstream CRDs of the Gateway API. */
import { brotliDecompressSync } from 'node:zlib';
import type { CustomResourceDefinition } from '../../schemas/custom/definition.js';
import { packed } from './gateway-api-packed.js';

/** Decompresses on every call, because the CRDs are rarely needed. */
export const gatewayApiDefinitions = (): readonly CustomResourceDefinition[] =>
  JSON.parse(brotliDecompressSync(Buffer.from(packed, 'base64')).toString());
