import { transform } from 'sucrase';

/** Keeps line numbers. A syntax error has the property `loc`. */
export function stripTypes(source: string): string {
  return transform(source, { transforms: ['typescript'], disableESTransforms: true }).code;
}
