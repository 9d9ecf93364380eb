import { compareWithNginx } from './like-nginx.ts';

await compareWithNginx(30);
