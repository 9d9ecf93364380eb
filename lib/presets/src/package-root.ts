import { join } from 'node:path';

/** Whether the sources run, as in a checkout, and not the bundle in `dist/program`. */
export const isSource = import.meta.url.endsWith('.ts');

/** The folder of the checkout or of the installed package. */
export const packageRoot = join(import.meta.dirname, isSource ? '../../..' : '../..');
