import { parseSize } from '@haptic/core/contract';

/** The bytes of a size as nginx writes it; 0 if it is none. */
export function bytesOf(text: string): number {
  return /^\d{1,9}[kmg]?$/i.test(text) ? parseSize(text) : 0;
}

type Test = (value: string, sibling: (name: string) => string, headerBytes: number) => boolean;

/** Values with which the difference that an annotation of ingress-nginx declares cannot occur. */
const EQUAL: Readonly<Record<string, Test>> = {
  'proxy-body-size': (value) => /^0+[kmg]?$/i.test(value),
  'proxy-buffer-size': (value, _, headerBytes) => bytesOf(value) <= headerBytes,
  'proxy-request-buffering': (value) => value === 'off',
  'proxy-send-timeout': (value, sibling) => Number(value) === Number(sibling('proxy-read-timeout') || 60),
  // Its difference concerns reloads, which clients do not see.
  'proxy-connect-timeout': () => true,
  'auth-url': (value) =>
    /^http:\/\/[\w-]+\.[\w-]+\.svc(?:\.cluster\.local\.?)?(?::\d+)?(?:\/[^$]*)?$/.test(value),
  'cors-allow-origin': (value) => value === '*',
  'load-balance': (value) => value === 'round_robin',
  'affinity-mode': (value) => value === 'persistent',
  'proxy-next-upstream': (value) => value === 'off',
  'proxy-next-upstream-tries': (value) => Number(value) >= 1 && Number(value) <= 11,
};

/** Switches whose difference occurs only while they are on. */
const SWITCHES =
  /\/(?:enable-[\w-]+|cors-enable|from-to-www-redirect|relative-redirects|auth-tls-pass-certificate-to-upstream|session-cookie-conditional-samesite-none)$/;

/**
 * Whether an annotation that differs in general behaves as in the old controller with this value.
 * @param sibling The value of another annotation, by its name without the prefix; empty if it is absent
 */
export function cannotDiffer(
  name: string,
  value: string,
  sibling: (name: string) => string,
  headerBytes: number,
): boolean {
  if (SWITCHES.test(name) && /^(?:false|f|0)$/i.test(value.trim())) return true;
  const short = /^nginx\.ingress\.kubernetes\.io\/(.*)/.exec(name)?.[1] ?? '';
  return Object.hasOwn(EQUAL, short) && EQUAL[short]!(value.trim(), sibling, headerBytes);
}
