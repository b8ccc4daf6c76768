import { mkdir, open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Logger } from '@nestjs/common';
import type { InitialStock, StoredSettings } from '@toystore/domain/catalog';
import { type FirstImport, firstImportFile, toyListBytesMax, toyListReadingLines } from '@toystore/contracts';
import { optionsInSetting, type ParsedList, type Toy, ToyListError } from '@toystore/toy-list';
import type { CatalogConfig } from '../config/catalog.config.js';
import type { ToyListParser } from './toy-list-parser.js';
import { ToysFileError } from './toys-file-error.js';

type ToysFileSettings = Pick<CatalogConfig, 'toysCsvPath' | 'toysCsvEncoding' | 'toysCsvOptions' | 'dataDir'>;

/** The initial stock in a CSV file. Neither the file nor its options are read after the first start. */
export class ToysFile implements InitialStock {
  private readonly logger = new Logger(ToysFile.name);
  private toys: Promise<readonly Toy[]> | undefined;

  constructor(
    private readonly settings: ToysFileSettings,
    private readonly parser: ToyListParser,
    private readonly shop: Pick<StoredSettings, 'effective'>,
  ) {}

  /**
   * Parses the file only once. If that takes longer than a new leader may prepare, the catalog steps down, and uses
   * the result when it is elected again.
   */
  read(): Promise<readonly Toy[]> {
    this.toys ??= this.load().catch((error: unknown) => {
      this.toys = undefined;
      throw error;
    });
    return this.toys;
  }

  private async load(): Promise<readonly Toy[]> {
    const path = this.settings.toysCsvPath;
    const list = await this.parse();
    if (list.kind === 'invalid') {
      const error = new ToysFileError(path, list);
      await this.record({ usable: false, text: error.message });
      throw error;
    }
    const count = list.toys.length === 1 ? '1 toy' : `${list.toys.length} toys`;
    const text = [`Read ${count} from ${path}.`, ...toyListReadingLines(list.reading)].join('\n');
    this.logger.log(text);
    await this.record({ usable: true, text });
    return list.toys;
  }

  private async parse(): Promise<ParsedList> {
    try {
      const { toysCsvOptions = '', toysCsvEncoding: encoding } = this.settings;
      const { currency } = this.shop.effective;
      const options = optionsInSetting(toysCsvOptions);
      return await this.parser.parse(await this.bytes(), { encoding, options, currency });
    } catch (error) {
      if (error instanceof ToyListError) return { kind: 'invalid', problems: error.problems };
      throw error;
    }
  }

  /** Saves the report on the initial toy import to a file, so that `lab up` can print it at any log level. */
  private async record(report: FirstImport): Promise<void> {
    const { dataDir } = this.settings;
    try {
      await mkdir(dataDir, { recursive: true });
      await writeFile(join(dataDir, firstImportFile), JSON.stringify(report));
    } catch (error) {
      this.logger.warn(`The report on the toy list cannot be saved: ${String(error)}`);
    }
  }

  private async bytes(): Promise<Buffer> {
    let size: number;
    try {
      await using file = await open(this.settings.toysCsvPath);
      ({ size } = await file.stat());
      if (size <= toyListBytesMax) return await file.readFile();
    } catch (cause) {
      const where = cause instanceof Error ? cause.message : String(cause);
      throw new ToyListError({ where, wanted: 'a file that can be read' });
    }
    throw new ToyListError({ where: `${size} bytes`, wanted: `at most ${toyListBytesMax} bytes long` });
  }
}
