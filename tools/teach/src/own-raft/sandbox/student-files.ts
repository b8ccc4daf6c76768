import { readFileSync, statSync } from 'node:fs';
import { createRequire, SourceMap } from 'node:module';
import { dirname, resolve } from 'node:path';
import { format, stripVTControlCharacters, types } from 'node:util';
import { compileFunction } from 'node:vm';
import { transformSync } from '@swc/core';
import { broken } from '../broken.js';
import type { CreateNode, Host, RaftNode } from '../starter/raft-node.js';

interface Compiled {
  /** Takes the sandbox's replacements for global variables, and returns the student file's CommonJS wrapper. */
  readonly bind: (...globals: unknown[]) => (...commonJs: unknown[]) => void;
  readonly map: SourceMap;
}

const fileBytesMax = 1_000_000;
const timers = ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask'];

/**
 * Loads a student's file and its imports. Each file is compiled once and evaluated at every start of a node. Module
 * variables must not be shared between nodes or survive a crash, and `import()` cannot discard them.
 */
export class StudentFiles {
  private readonly compiled = new Map<string, Compiled>();

  constructor(private readonly entry: string) {}

  createNode(host: Host, print: (line: string) => void): RaftNode {
    const globals = virtualGlobals(host, print);
    const modules = new Map<string, { exports: unknown }>();
    const load = (file: string): unknown => {
      const known = modules.get(file);
      if (known !== undefined) return known.exports;
      const module = { exports: {} };
      modules.set(file, module);
      const require = (name: string): unknown => {
        const source = sourceOf(name, file);
        return source === undefined ? requirePackage(name, file) : load(source);
      };
      this.compile(file, Object.keys(globals)).bind(...Object.values(globals))(module.exports, require, module);
      return module.exports;
    };
    const exported = load(this.entry) as { readonly createNode?: CreateNode };
    if (typeof exported.createNode === 'function') return exported.createNode(host);
    const names = Object.keys(exported).join(', ') || 'nothing';
    return broken('Loads', `${this.entry} exports ${names}, and no function createNode`);
  }

  /** The innermost stack frames that are in the student's files, as `file:line`. */
  placesOf(error: unknown): readonly string[] {
    const stack = types.isNativeError(error) ? (error.stack ?? '') : '';
    const places = stack.split('\n').flatMap((frame) => {
      const [, head = '', line, column] = /^(\s+at .*):(\d+):(\d+)\)?$/.exec(frame) ?? [];
      const [file, compiled] = [...this.compiled].find(([path]) => head.endsWith(path)) ?? [];
      const origin = compiled?.map.findEntry(Number(line) - 1, Number(column) - 1);
      return origin !== undefined && 'originalLine' in origin ? [`${file}:${origin.originalLine + 1}`] : [];
    });
    return [...new Set(places)].slice(0, 3);
  }

  private compile(file: string, globals: string[]): Compiled {
    const known = this.compiled.get(file);
    if (known !== undefined) return known;
    if (statSync(file).size > fileBytesMax) broken('Loads', `${file} has more than ${fileBytesMax} bytes`);
    try {
      const { code, map = '' } = transformSync(readFileSync(file, 'utf8'), {
        filename: file,
        swcrc: false,
        sourceMaps: true,
        // With `useDefineForClassFields` off, a field's initializer may use a constructor parameter property, such as
        // `host`.
        jsc: { parser: { syntax: 'typescript' }, target: 'es2022', transform: { useDefineForClassFields: false } },
        module: { type: 'commonjs' },
      });
      const body = `return (exports, require, module) => {\n${code}\n}`;
      const bind = compileFunction(body, globals, { filename: file, lineOffset: -1 }) as Compiled['bind'];
      const compiled = { bind, map: new SourceMap(JSON.parse(map)) };
      this.compiled.set(file, compiled);
      return compiled;
    } catch (error) {
      const [reason = ''] = stripVTControlCharacters(types.isNativeError(error) ? error.message : String(error)).split(
        'Caused by:',
      );
      return broken('Loads', `${file} does not compile:\n${reason.trimEnd()}`);
    }
  }
}

function sourceOf(name: string, importer: string): string | undefined {
  if (!/^[./]/.test(name)) return undefined;
  const path = resolve(dirname(importer), name);
  return [path.replace(/js$/, 'ts'), path, `${path}.ts`, `${path}.js`, `${path}/index.ts`].find(
    (file) => /\.[cm]?[jt]s$/.test(file) && statSync(file, { throwIfNoEntry: false })?.isFile(),
  );
}

function requirePackage(name: string, importer: string): unknown {
  try {
    return createRequire(importer)(name);
  } catch (error) {
    return broken('Loads', `${importer} cannot import '${name}': ${String(error).split('\n')[0]}`);
  }
}

/** Deterministic replacements for the globals that students commonly use, so that a seed still reproduces its run. */
function virtualGlobals({ now, random }: Host, print: (line: string) => void): Record<string, unknown> {
  const log = (...values: unknown[]): void => print(format(...values));
  const forbidden = (name: string) => () =>
    broken('Interface', `${name} does not exist in virtual time; compare host.now() with a deadline in tick()`);
  return {
    console: { ...console, log, info: log, debug: log, warn: log, error: log },
    Math: Object.create(Math, { random: { value: random } }),
    Date: new Proxy(Date, {
      get: (target, name) => (name === 'now' ? () => Math.floor(now()) : Reflect.get(target, name)),
      construct: (target, values) => Reflect.construct(target, values.length === 0 ? [now()] : values),
    }),
    performance: { now },
    ...Object.fromEntries(timers.map((name) => [name, forbidden(name)])),
  };
}
