import { fileURLToPath } from 'node:url';

/** The shipped template libraries in the order in which they are merged. */
export const shippedLibraries: readonly string[] = [
  'base',
  'features',
  'features-access',
  'features-backends',
  'features-http',
  'ingress',
  'ssl',
].map((name) => fileURLToPath(new URL(`../../chart/libraries/${name}.yaml`, import.meta.url)));
