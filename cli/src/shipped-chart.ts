import { fileURLToPath } from 'node:url';

/** The folder of the Helm chart that belongs to this program. */
export const shippedChart = fileURLToPath(new URL('../../chart', import.meta.url));
