// Generates the API reference of the three packages from their types and doc comments.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Application, Converter, ReflectionKind } from 'typedoc';
import { checkout, site, staged } from './folders.js';

/** The supported names of each entry point. The other exports are deprecated, and stay out of the reference. */
const supported = JSON.parse(readFileSync(join(checkout, 'tools/packing/src/public-api/supported.json'), 'utf8'));

/** Each entry point that has supported names, with its source file. */
function entryPoints() {
  return ['leader', 'cache', 'raft'].flatMap((folder) => {
    const { name, exports } = JSON.parse(readFileSync(join(checkout, 'libs', folder, 'package.json'), 'utf8'));
    return Object.entries(exports)
      .filter(([path]) => supported[name + path.slice(1)]?.length > 0)
      .map(([path, { '@quorumkit/source': source }]) => ({
        specifier: name + path.slice(1),
        file: join(checkout, 'libs', folder, source).replaceAll('\\', '/'),
      }));
  });
}

/** Writes the reference into `api/` and returns its sidebar. Throws if a supported export has no doc comment. */
export async function stageApiReference() {
  const entries = entryPoints();
  const application = await Application.bootstrapWithPlugins({
    name: 'API reference',
    entryPoints: entries.map(({ file }) => file),
    tsconfig: join(site, 'tsconfig.api.json'),
    plugin: ['typedoc-plugin-markdown'],
    out: join(staged, 'api'),
    entryFileName: 'index',
    readme: 'none',
    disableSources: true,
    excludeExternals: true,
    excludeInternal: true,
    excludePrivate: true,
    excludeProtected: true,
    skipErrorChecking: true,
    hidePageHeader: true,
    excludeScopesInPaths: true,
    useCodeBlocks: true,
    expandParameters: true,
    parametersFormat: 'table',
    sanitizeComments: true,
    logLevel: 'Warn',
  });
  application.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    for (const module of project.children) {
      const file = project.getSymbolIdFromReflection(module).fileName;
      module.name = entries.find((entry) => entry.file === file).specifier;
      const unsupported = module.children.filter(({ name }) => !supported[module.name].includes(name));
      for (const item of unsupported) project.removeReflection(item);
    }
  });
  const project = await application.convert();
  const undocumented = project.children.flatMap((module) =>
    (module.children ?? []).filter((item) => !isDocumented(item)).map(({ name }) => `${name} in ${module.name}`),
  );
  if (undocumented.length > 0) throw new Error(`These exports have no doc comment: ${undocumented.join(', ')}.`);
  await application.generateOutputs(project);
  return project.children.map(({ name }) => ({ text: name, link: `/api/${name.replace('@quorumkit/', '')}/` }));
}

function isDocumented(item) {
  return item.kindOf(ReflectionKind.Reference) || [item, ...(item.signatures ?? [])].some((part) => part.hasComment());
}
