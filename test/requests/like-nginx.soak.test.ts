import { compareWithNginx } from './like-nginx.ts';

await compareWithNginx(1000);
