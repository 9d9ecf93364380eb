import type { FeatureDefinition } from '../definition.ts';
import accessLog from './access-log/index.ts';
import allow from './allow/index.ts';
import ambiguousPaths from './ambiguous-paths/index.ts';
import appRoot from './app-root/index.ts';
import backoff from './backoff/index.ts';
import bandwidth from './bandwidth/index.ts';
import basicAuth from './basic-auth/index.ts';
import bufferRequest from './buffer-request/index.ts';
import capture from './capture/index.ts';
import closed from './closed/index.ts';
import cookieDomain from './cookie-domain/index.ts';
import cookiePath from './cookie-path/index.ts';
import cors from './cors/index.ts';
import deny from './deny/index.ts';
import errorPages from './error-pages/index.ts';
import errorService from './error-service/index.ts';
import externalAuth from './external-auth/index.ts';
import fallback from './fallback/index.ts';
import hsts from './hsts/index.ts';
import httpsRedirect from './https-redirect/index.ts';
import limits from './limits/index.ts';
import locationRewrite from './location-rewrite/index.ts';
import maxBody from './max-body/index.ts';
import mirrors from './mirrors/index.ts';
import plainBackend from './plain-backend/index.ts';
import plainOnly from './plain-only/index.ts';
import proxyHeaders from './proxy-headers/index.ts';
import redirect from './redirect/index.ts';
import requestHeaders from './request-headers/index.ts';
import responseHeaders from './response-headers/index.ts';
import rewrites from './rewrites/index.ts';
import rules from './rules/index.ts';
import satisfy from './satisfy/index.ts';
import sourceHeader from './source-header/index.ts';
import timeouts from './timeouts/index.ts';
import waf from './waf/index.ts';
import wafApplication from './waf-application/index.ts';

/** Features of one stage run in this order. */
export const shippedFeatures: readonly FeatureDefinition[] = [
  ambiguousPaths,
  closed,
  plainOnly,
  sourceHeader,
  capture,
  accessLog,
  appRoot,
  maxBody,
  cors,
  rules,
  redirect,
  httpsRedirect,
  plainBackend,
  fallback,
  limits,
  waf,
  wafApplication,
  deny,
  allow,
  externalAuth,
  basicAuth,
  satisfy,
  proxyHeaders,
  rewrites,
  requestHeaders,
  mirrors,
  bufferRequest,
  timeouts,
  backoff,
  bandwidth,
  errorService,
  errorPages,
  locationRewrite,
  cookieDomain,
  cookiePath,
  responseHeaders,
  hsts,
];
