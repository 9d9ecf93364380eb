import { join } from 'node:path';
import { packageRoot } from './package-root.ts';

/** The folder of the Helm chart that belongs to this program. */
export const shippedChart = join(packageRoot, 'chart');
