// The entry point of the worker thread that `ToyListParser` starts. It parses one list and ends. It runs the parser's
// bundle, because loading the parser's modules one by one takes longer than parsing thousands of toys.
import { launch } from '@toystore/service/launch';

const programUrl = new URL('../../../../libs/toy-list/dist/program.js', import.meta.url).href;

await launch(programUrl, () => import('@toystore/toy-list/program'));
