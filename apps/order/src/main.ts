import { launch } from '@toystore/service/launch';

await launch(import.meta.url, () => import('./program.js'));
