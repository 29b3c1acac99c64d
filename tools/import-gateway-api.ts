/**
 * Regenerates gateway-api-packed.ts. After a build, run `node build/tools/import-gateway-api.js OUT DIRECTORY`
 * by hand, once per Gateway API version. DIRECTORY is `config/crd/standard` in the Go module sigs.k8s.io/gateway-api
 * (Copyright The Kubernetes Authors, Apache-2.0).
 *
 * The upstream admission policy is omitted, because it would prevent users from installing another channel.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, constants } from 'node:zlib';
import { parse } from 'yaml';

const credit = `/*!
 * The CustomResourceDefinitions of the Gateway API 1.6.3, standard channel (https://github.com/kubernetes-sigs/gateway-api), unchanged: as JSON, packed by Brotli, in base64.
 * Copyright The Kubernetes Authors, licensed under the Apache License 2.0.
 */`;

const [out, directory] = process.argv.slice(2);
if (!out || !directory) throw new Error('usage: import-gateway-api OUT DIRECTORY');
const definitions = readdirSync(directory)
  .filter((name) => /^gateway\.networking\.k8s\.io_[a-z]+\.yaml$/.test(name))
  .sort()
  .map((name): unknown => parse(readFileSync(join(directory, name), 'utf8')));
const text = JSON.stringify(definitions);
const params = { [constants.BROTLI_PARAM_LGWIN]: 24, [constants.BROTLI_PARAM_SIZE_HINT]: text.length };
const packed = brotliCompressSync(text, { params }).toString('base64');
writeFileSync(out, `${credit}\nexport const packed =\n  '${packed}';\n`);
