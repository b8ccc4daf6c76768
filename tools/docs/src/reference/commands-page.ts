import { anchorOf, blocks, capitalized, code, fenced, table } from './markdown.js';
import type { PrintedHelp } from './print-help.js';
import { jsonFromNode, readText } from './workspace.js';

const tools = ['lab', 'client', 'simulate', 'bench'];

/** Renders the command-line reference from the `--help` output of the tools. */
export async function commandsPage(): Promise<string> {
  const { scripts } = JSON.parse(readText('package.json')) as { scripts: Record<string, string> };
  const programOf = (script: string): string => /\S+\/main\.js.*/.exec(scripts[script] ?? '')?.[0] ?? '';
  const hook = new URL('print-help.js', import.meta.url).href;
  const helps = await Promise.all(tools.map((tool) => jsonFromNode<PrintedHelp>(['--import', hook, programOf(tool)])));

  const section = (help: PrintedHelp, [tool = '', ...path]: readonly string[]): string => {
    const title = [tool, ...path].join(' ');
    const script = Object.keys(scripts).find((name) => programOf(name) === [programOf(tool), ...path].join(' '));
    const typed = script === undefined ? `npm run ${tool} -- ${path.join(' ')}` : `npm run ${script} --`;
    const link = ({ name }: PrintedHelp): string => `[${code(name)}](#${anchorOf(`${title} ${name}`)})`;
    return blocks(
      `${path.length === 0 ? '##' : '###'} ${title}`,
      fenced('text', `${typed.replace('run start', 'start')} ${help.usage}`),
      prose(capitalized(help.description)).replace(/(?<!\.)$/, '.'),
      help.commands.length > 0 && `Commands: ${help.commands.map(link).join(', ')}.`,
      help.parameters.length > 0 &&
        table(
          ['Option', 'Meaning'],
          help.parameters.map(([term, meaning]) => [code(term), prose(meaning)]),
        ),
      help.notes && fenced('text', help.notes),
      ...help.commands.map((child) => section(child, [tool, ...path, child.name])),
    );
  };

  const shortcuts = Object.keys(scripts).flatMap((script) => {
    const [program, ...path] = programOf(script).split(' ');
    const tool = tools.find((name) => programOf(name) === program);
    const typed = script === 'start' ? 'npm start' : `npm run ${script}`;
    return tool === undefined ? [] : [`- [${code(typed)}](#${anchorOf([tool, ...path].join(' '))})`];
  });
  const page = blocks(
    '# Commands',
    'Run these commands in the checkout, and put `--` before their arguments. Each npm script prints the same text with `--help`.',
    [...shortcuts, '- [`tools/add-package.mjs`](#add-package)'].join('\n'),
    ...helps.map((help, index) => section(help, tools.slice(index, index + 1))),
    '## add-package',
    headerComment('tools/add-package.mjs'),
  );
  // On Windows, the help of `tools/lab` says `npm.cmd`. Normalize it, so that the page is the same everywhere.
  return page.replaceAll(/npm\.cmd(?= start| run)/g, 'npm');
}

/** Escapes a help text for Markdown, except for the parts in backticks. */
function prose(text: string): string {
  return text.replaceAll(/`[^`]*`|https?:[^\s",)]+|[<*[]/g, (match) => {
    if (match.startsWith('`')) return match;
    return match.length === 1 ? `\\${match}` : code(match);
  });
}

function headerComment(path: string): string {
  const comment = /^(\/\/.*\n)+/.exec(readText(path))?.[0] ?? '';
  return comment
    .replaceAll(/^\/\/ ?/gm, '')
    .replaceAll(/^ +(.+)/gm, (_, line: string) => fenced('sh', line))
    .trim();
}
