import type { LogSink } from './json-logger.js';

/** The maximum time for which a line is buffered, in ms. */
const flushDelayMs = 20;
/** The buffer is flushed when it reaches this number of characters. */
const bufferedCharactersMax = 64 * 1024;

/** Buffers log lines briefly and writes them to a stream in batches, so that many lines need only one system call. */
export class StdoutSink implements LogSink {
  private static instance: StdoutSink | undefined;
  private buffered = '';
  private timer: NodeJS.Timeout | undefined;
  private isReaderGone = false;

  constructor(private readonly stream: NodeJS.WritableStream) {
    // A failed log write must not end the service: a replica on a full disk steps down and keeps serving. The affected
    // lines are lost, and there is nowhere to report that. After EPIPE the reader is gone permanently, so writing
    // stops.
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EPIPE') this.isReaderGone = true;
    });
    // The last lines of a process explain why it ended. The `exit` event is emitted unless a signal such as SIGKILL
    // kills the process.
    process.on('exit', () => this.flush());
  }

  /** Returns the single sink for standard output, so that all loggers share one buffer. */
  static shared(): StdoutSink {
    StdoutSink.instance ??= new StdoutSink(process.stdout);
    return StdoutSink.instance;
  }

  write(line: string): void {
    this.buffered += line;
    if (this.buffered.length >= bufferedCharactersMax) this.flush();
    else this.timer ??= setTimeout(() => this.flush(), flushDelayMs).unref();
  }

  flush(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    const text = this.buffered;
    this.buffered = '';
    if (text !== '' && !this.isReaderGone) this.stream.write(text);
  }
}
