import { listenerUrl } from '@toystore/service/settings';

/** The address at which `npm start` opens the store with the same `HOST` and `PORT`. It is not validated. */
export function defaultUrl({ HOST: host, PORT: port }: NodeJS.ProcessEnv): string {
  return listenerUrl(host || '127.0.0.1', Number(port || 8080));
}
