import type { MergedConfig, Origin } from '../contract/config.ts';
import { canonicalJson } from '../tools/canonical-json.ts';

/** Hex SHA-256 of a text. Injected, because this folder must not depend on Node.js. */
export type Hash = (text: string) => string;

interface Originated {
  readonly origin: Origin;
}

/** Strips file positions before hashing, so that moving a template within its file does not change the digest. */
function withoutPosition(content: Originated): object {
  const { kind, source } = content.origin;
  return { ...content, origin: { kind, source } };
}

function contentsOf(contents: Readonly<Record<string, Originated>>): object {
  return Object.fromEntries(
    Object.entries(contents).map(([name, content]) => [name, withoutPosition(content)]),
  );
}

/** The digest of a configuration. It covers each entry and the name of its source, but not file positions, `overrides`, `yielded` or `sources`. */
export function digestOf(config: Omit<MergedConfig, 'digest'>, hash: Hash): string {
  const { overrides: _overrides, yielded: _yielded, sources: _sources, ...effective } = config;
  return hash(
    canonicalJson({
      ...effective,
      haproxyConfig: withoutPosition(config.haproxyConfig),
      templateSnippets: contentsOf(config.templateSnippets),
      maps: contentsOf(config.maps),
      files: contentsOf(config.files),
      sslCertificates: contentsOf(config.sslCertificates),
      k8sResources: contentsOf(config.k8sResources),
      annotations: contentsOf(config.annotations),
      validationTests: contentsOf(config.validationTests),
    }),
  );
}
