// The engine decodes UTF-8. A library, loaded on first use, has the other encodings of the Encoding standard.
import { defineClasses } from '../core/define';
import { part } from '../core/host';
import { toDictionary } from '../core/idl';

const NativeDecoder = globalThis.TextDecoder;

class TextDecoder {
  readonly #decoder: globalThis.TextDecoder;

  constructor(label: unknown = 'utf-8', options?: TextDecoderOptions) {
    const name = `${label}`;
    const Decoder = name === 'utf-8' || /^utf-?8$/i.test(name) ? NativeDecoder : part('encodings').TextDecoder;
    this.#decoder = new Decoder(name, toDictionary(options, 'The options'));
  }

  get encoding() { return this.#decoder.encoding; }
  get fatal() { return this.#decoder.fatal; }
  get ignoreBOM() { return this.#decoder.ignoreBOM; }

  decode(input?: AllowSharedBufferSource, options?: TextDecodeOptions): string {
    const bytes = input instanceof SharedArrayBuffer ? new Uint8Array(input) : input;
    return this.#decoder.decode(bytes, toDictionary(options, 'The options'));
  }
}

export const completeEncoding = () => defineClasses({ TextDecoder, TextEncoder });
