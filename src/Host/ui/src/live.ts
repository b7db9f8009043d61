import { linkTo } from "./api";

type Handler = (data: never) => void;

/** The node's server-sent events. The browser reconnects with the last event id; if the node cannot resume from it or
 * refuses the connection, `onResync` reloads the data. */
export class Live {
  private readonly handlers = new Map<string, Handler[]>();
  private source?: EventSource;

  constructor(private readonly onState: (connected: boolean) => void, private readonly onResync: () => void) {
  }

  on<T>(type: string, handler: (data: T) => void): void {
    this.handlers.set(type, [...this.handlers.get(type) ?? [], handler as Handler]);
  }

  async open(): Promise<void> {
    const source = new EventSource(await linkTo("events"));
    this.source = source;
    source.addEventListener("open", () => this.onState(true));
    source.addEventListener("error", () => {
      this.onState(false);
      if (source.readyState === EventSource.CLOSED)
        setTimeout(() => this.reopen(), 2000);
    });
    source.addEventListener("resync", () => this.onResync());
    for (const [type, handlers] of this.handlers) {
      source.addEventListener(type, event => {
        const data = JSON.parse((event as MessageEvent<string>).data);
        for (const handler of handlers)
          handler(data as never);
      });
    }
  }

  private reopen(): void {
    this.source?.close();
    this.onResync();
    void this.open();
  }
}
