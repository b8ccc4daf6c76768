import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { basename, dirname } from 'node:path';
import { WebSocket } from 'undici/index.js';
import { until } from './store-under-test.js';

interface Script {
  readonly scriptId: string;
  readonly url: string;
  readonly sourceMapURL: string;
  readonly endLine: number;
}

interface Pause {
  readonly callFrames: readonly [{ readonly callFrameId: string }];
}

/** A client of the Node.js inspector. Like an editor, it finds a line of TypeScript through the script's source map. */
export class Debugger {
  private readonly scripts: Script[] = [];
  private readonly calls: ((result: never) => void)[] = [];
  private pause: Pause | undefined;

  private constructor(private readonly socket: WebSocket) {
    socket.addEventListener('message', ({ data }) => {
      const { id, result, method, params } = JSON.parse(data as string) as Record<string, never>;
      if (id !== undefined) this.calls[id]?.(result as never);
      if (method === 'Debugger.scriptParsed') this.scripts.push(params as never);
      if (method === 'Debugger.paused') this.pause = params;
    });
  }

  static async attach(url: string): Promise<Debugger> {
    const client = new Debugger(new WebSocket(url));
    await once(client.socket, 'open');
    await client.call('Debugger.enable');
    await client.call('Runtime.runIfWaitingForDebugger');
    return client;
  }

  /** Sets a breakpoint on the first line of the loaded TypeScript file that contains `text`. */
  async breakAt(file: string, text: string): Promise<void> {
    const script = this.scripts.find(({ url }) =>
      url.includes(`/${basename(dirname(file))}/${basename(file, '.ts')}.`),
    );
    if (!script?.sourceMapURL) throw new Error(`The process has no source map for ${file}.`);
    const { scriptId, url, sourceMapURL, endLine } = script;
    const json = sourceMapURL.startsWith('data:')
      ? await (await fetch(sourceMapURL)).text()
      : readFileSync(new URL(sourceMapURL, url), 'utf8');
    const map = new SourceMap(JSON.parse(json) as SourceMapPayload);
    const sourceLines = readFileSync(file, 'utf8').split('\n');
    const lineNumber = Array.from({ length: endLine }, (_, line) => map.findEntry(line, Infinity)).findIndex(
      (entry) => 'originalLine' in entry && sourceLines[entry.originalLine]?.includes(text),
    );
    await this.call('Debugger.setBreakpoint', { location: { scriptId, lineNumber } });
  }

  untilPaused(): Promise<unknown> {
    return until('the process has paused', () => Promise.resolve(this.pause !== undefined));
  }

  /** Waits until the process has paused, and evaluates `expression` there. */
  async evaluate(expression: string): Promise<unknown> {
    await this.untilPaused();
    const params = { callFrameId: this.pause?.callFrames[0].callFrameId, expression, returnByValue: true };
    return (await this.call<{ result: { value: unknown } }>('Debugger.evaluateOnCallFrame', params)).result.value;
  }

  async resume(): Promise<void> {
    await this.untilPaused();
    this.pause = undefined;
    await this.call('Debugger.resume');
  }

  detach(): void {
    this.socket.close();
  }

  private call<T>(method: string, params: object = {}): Promise<T> {
    return new Promise((resolve) => {
      this.socket.send(JSON.stringify({ id: this.calls.push(resolve) - 1, method, params }));
    });
  }
}
