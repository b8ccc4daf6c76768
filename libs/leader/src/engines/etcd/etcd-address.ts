export interface EtcdEndpoint {
  /** The scheme, host and port of an etcd member, such as `http://host:2379`. */
  readonly origin: string;
  /** The path prefix that a proxy requires in front of etcd's paths, such as `/etcd`. It is usually empty. */
  readonly path: string;
}

/** The members of an etcd cluster. Any of them can serve a request on behalf of the cluster. */
export interface EtcdAddress {
  readonly endpoints: readonly EtcdEndpoint[];
  readonly name: string;
}

const schemes: Readonly<Record<string, string>> = {
  'etcd:': 'http:',
  'etcds:': 'https:',
  'http:': 'http:',
  'https:': 'https:',
};

/**
 * Parses `etcd://host:2379,host:2379`, a single URL, or a list of URLs. The schemes `etcds:` and `https:` select TLS.
 *
 * @throws TypeError if the address is invalid. The message omits the address, which may contain a password.
 */
export function parseEtcdAddress(urls: unknown): EtcdAddress {
  const list = Array.isArray(urls) ? (urls as unknown[]) : typeof urls === 'string' ? urls.trim().split(',') : [];
  const scheme = /^(\w+:)\/\//.exec(String(list[0] ?? ''))?.[1] ?? 'http:';
  const endpoints = list.map((each) => {
    const text = String(each).trim();
    return parseEndpoint(text.includes('://') ? text : `${scheme}//${text}`);
  });
  if (endpoints.length === 0 || endpoints.includes(undefined))
    throw new TypeError(
      'An etcd address must have the form etcd://host:2379, with commas between multiple hosts. It must not contain a user: pass credentials as an option. Is the environment variable set?',
    );
  const known = endpoints as EtcdEndpoint[];
  return { endpoints: known, name: known.map(nameOf).join(',') };
}

export function nameOf({ origin, path }: EtcdEndpoint): string {
  return `${new URL(origin).host}${path}`;
}

function parseEndpoint(text: string): EtcdEndpoint | undefined {
  const protocol = schemes[/^\w+:/.exec(text)?.[0].toLowerCase() ?? ''];
  // Parse with a neutral scheme. For http: and https:, `URL` drops an explicit port 80 or 443, which would then be
  // replaced with etcd's default port.
  const opaque = text.replace(/^\w+:/, 'etcd:');
  if (protocol === undefined || !URL.canParse(opaque)) return undefined;
  const { hostname, port, username, password, pathname } = new URL(opaque);
  const origin = `${protocol}//${hostname}:${port === '' ? '2379' : port}`;
  if (hostname === '' || username !== '' || password !== '' || !URL.canParse(origin)) return undefined;
  return { origin, path: pathname.replace(/\/+$/, '') };
}
