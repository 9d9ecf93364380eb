import { Untranslatable } from './needs.ts';
import { argumentsOf, secondsOf, type Remark, type Translator } from './scope.ts';

const TRUSTED = { differs: 'the header counts for the networks in settings.trustedProxies' };
const OFF = { unneeded: 'it is the default' };

/**
 * Creates the translator for a directive that maps directly to one HAPTIC annotation.
 * @param form The arguments that have a translation.
 */
function setting(annotation: string, form: RegExp, convert: (value: string) => string = String): Translator {
  return (directive, { within, spelling }): Remark | void => {
    const value = argumentsOf(directive, 1, 2).join(' ');
    if (value === 'off' && !form.test(value)) return OFF;
    if (within.length > 0)
      throw new Untranslatable(
        `needs an Ingress of its own for this path, with haproxy-haptic.org/${annotation}`,
        false,
      );
    if (!form.test(value))
      throw new Untranslatable(`needs a value that haproxy-haptic.org/${annotation} accepts`, false);
    spelling[annotation] = convert(value);
  };
}

const timeout = (annotation: string): Translator =>
  setting(annotation, /^[1-9]\w*$/, (time) => `${secondsOf(time)}s`);
const REPLACEMENT = /^[^\s~$]+ [^\s;]+$/;

export const settingTranslators: Readonly<Record<string, Translator>> = {
  client_max_body_size: setting('max-body-size', /^\d+[kmg]?$/i),
  limit_rate: setting('bandwidth', /^[1-9]\d*[km]?$/i),
  proxy_read_timeout: timeout('timeout-server'),
  grpc_read_timeout: timeout('timeout-server'),
  proxy_connect_timeout: timeout('timeout-connect'),
  proxy_request_buffering: setting('buffer-request', /^(on|off)$/, (value) => String(value === 'on')),
  proxy_redirect: setting('rewrite-location', REPLACEMENT),
  proxy_cookie_path: setting('rewrite-cookie-path', REPLACEMENT),
  proxy_cookie_domain: setting('rewrite-cookie-domain', REPLACEMENT),
  access_log: setting('access-log', /^off$/, () => 'false'),
  set_real_ip_from: (directive) => argumentsOf(directive, 1) && TRUSTED,
  real_ip_recursive: (directive) => argumentsOf(directive, 1) && TRUSTED,
  real_ip_header(directive, { within, spelling }) {
    const [name] = argumentsOf(directive, 1);
    if (name === 'proxy_protocol')
      return { differs: 'the PROXY protocol counts for the networks in settings.proxyProtocol' };
    if (within.length > 0) throw new Untranslatable('needs an Ingress of its own for this path');
    // X-Forwarded-For needs no annotation: HAPTIC reads it by default, skipping trusted proxies.
    if (name.toLowerCase() !== 'x-forwarded-for') spelling['source-header'] = name;
    return TRUSTED;
  },
  // Only check the arguments: this directive takes effect where its variable is used.
  auth_request_set: (directive) => void argumentsOf(directive, 2),
};
