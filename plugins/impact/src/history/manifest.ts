import { stringify } from 'yaml';
import { redactText, type KubeObject } from '@haptic/core/contract';

/** Their contents are never shown. */
const CLOSED_KINDS = new Set(['Secret', 'ConfigMap']);
const SECRET_FIELD = /^(?:password|passwd|token|secret|api_?key)$/i;
const SECRET_HEADER = /auth|cookie|token|secret|password|key$/i;
const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** An object as YAML that `kubectl apply` takes, without what the API server adds. Undefined for one that may hold secrets. */
export function manifestOf(object: KubeObject): string | undefined {
  const { apiVersion, kind, metadata, status: _, ...rest } = object;
  if (CLOSED_KINDS.has(kind)) return undefined;
  const { name, namespace, labels } = metadata;
  const own = Object.entries(metadata.annotations ?? {}).filter(([key]) => key !== LAST_APPLIED);
  const annotations = own.length > 0 ? Object.fromEntries(own) : undefined;
  const manifest = { apiVersion, kind, metadata: { name, namespace, labels, annotations }, ...rest };
  let isRedacted = false;
  function redact(this: { readonly name?: unknown } | undefined, key: unknown, value: unknown): unknown {
    if (typeof value !== 'string') return value;
    const isSecret =
      SECRET_FIELD.test(String(key)) || (key === 'value' && SECRET_HEADER.test(String(this?.name)));
    const shown = isSecret ? '[redacted]' : redactText(value);
    isRedacted ||= shown !== value;
    return shown;
  }
  const text = stringify(JSON.parse(JSON.stringify(manifest, redact)), {
    version: '1.1',
    compat: 'core',
    lineWidth: 0,
  });
  return isRedacted
    ? `# Values that look like secrets are redacted. Restore them before you apply this.\n${text}`
    : text;
}
